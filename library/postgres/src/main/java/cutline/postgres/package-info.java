/** A store in PostgreSQL, so that a process can outlive its machine. It needs only JDBC. */
@NullMarked
package cutline.postgres;

import org.jspecify.annotations.NullMarked;
