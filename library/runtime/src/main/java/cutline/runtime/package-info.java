/**
 * What a process is given: its application and its configuration. Everything in this module is
 * internal to Cutline; other programs use {@code cutline.api}.
 *
 * <p>The process itself is {@code cutline.runtime.node.Engine}. {@code
 * docs/internals/architecture.md} shows the packages, and follows a message, a call and a snapshot
 * through them.
 */
@NullMarked
package cutline.runtime;

import org.jspecify.annotations.NullMarked;
