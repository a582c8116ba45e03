/** The command that runs beside a service that isn't written in Java. */
@NullMarked
package cutline.cli.sidecar;

import org.jspecify.annotations.NullMarked;
