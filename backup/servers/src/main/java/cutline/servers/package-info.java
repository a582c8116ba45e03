/** Temporary PostgreSQL and Kafka servers, which end together with the process that uses them. */
@NullMarked
package cutline.servers;

import org.jspecify.annotations.NullMarked;
