/** The API for running your own programs as nodes. Start with {@link cutline.node.Cutline#node}. */
@NullMarked
package cutline.node;

import org.jspecify.annotations.NullMarked;
