/**
 * The bank's rules, without I/O, clocks or threads. Random generators are passed as arguments, so
 * that a run depends only on its seed.
 */
@NullMarked
package cutline.bank.domain;

import org.jspecify.annotations.NullMarked;
