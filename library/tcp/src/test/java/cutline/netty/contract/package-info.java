@NullMarked
package cutline.netty.contract;

import org.jspecify.annotations.NullMarked;
