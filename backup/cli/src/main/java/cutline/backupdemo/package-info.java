/** {@code cutline-backup demo}, which backs up, destroys and restores a bank of services. */
@NullMarked
package cutline.backupdemo;

import org.jspecify.annotations.NullMarked;
