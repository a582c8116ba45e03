/** Calls the application, holds the messages that it hasn't accepted, and reports what it does. */
@NullMarked
package cutline.runtime.application;

import org.jspecify.annotations.NullMarked;
