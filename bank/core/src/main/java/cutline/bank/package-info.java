/**
 * The distributed bank, which runs on Cutline's runtime. This package must not depend on a
 * particular transport, because the bank works with all transports.
 */
@NullMarked
package cutline.bank;

import org.jspecify.annotations.NullMarked;
