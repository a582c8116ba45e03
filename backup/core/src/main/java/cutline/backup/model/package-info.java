/** What all parts of a backup share: the configuration, the manifest, and the errors. */
@NullMarked
package cutline.backup.model;

import org.jspecify.annotations.NullMarked;
