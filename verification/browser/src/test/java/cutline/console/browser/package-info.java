@NullMarked
package cutline.console.browser;

import org.jspecify.annotations.NullMarked;
