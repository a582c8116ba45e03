/** Formats snapshots, numbers and tables for people to read. */
@NullMarked
package cutline.cli.text;

import org.jspecify.annotations.NullMarked;
