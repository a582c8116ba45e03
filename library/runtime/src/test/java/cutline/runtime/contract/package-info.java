@NullMarked
package cutline.runtime.contract;

import org.jspecify.annotations.NullMarked;
