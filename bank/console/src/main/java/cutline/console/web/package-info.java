/**
 * The console's HTTP server. Its API is private, and {@code src/types/types.js} describes its
 * messages. Requests may be hostile, so {@link cutline.console.web.AccessControl} checks each
 * request before any other class sees it.
 */
@NullMarked
package cutline.console.web;

import org.jspecify.annotations.NullMarked;
