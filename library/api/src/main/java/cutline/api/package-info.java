/**
 * Everything that you need to run your own program as a node. Implement {@link
 * cutline.api.Application}, and pass it to {@link cutline.api.Cutline#node}.
 */
@NullMarked
package cutline.api;

import org.jspecify.annotations.NullMarked;
