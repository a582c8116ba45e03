/** The bank as an ordinary application on PostgreSQL and Kafka. It knows nothing of Cutline. */
@NullMarked
package cutline.services;

import org.jspecify.annotations.NullMarked;
