/**
 * The program {@code ./controller}, and the requests of other commands to a running bank. Start
 * with {@link Controller}.
 */
@NullMarked
package cutline.bank.controller;

import org.jspecify.annotations.NullMarked;
