/** What branches and clients have in common. Start with {@link MemberNode}. */
@NullMarked
package cutline.bank.member;

import org.jspecify.annotations.NullMarked;
