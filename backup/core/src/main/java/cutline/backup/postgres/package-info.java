/** Talks to PostgreSQL, through JDBC and its client programs, and reads a database's position. */
@NullMarked
package cutline.backup.postgres;

import org.jspecify.annotations.NullMarked;
