/**
 * What real nodes share with those of the test kit. This package isn't part of the API, and may
 * change in any version.
 */
@NullMarked
package cutline.api.internal;

import org.jspecify.annotations.NullMarked;
