/**
 * The console's HTTP server (docs/internals/console.md). Requests may be hostile, so {@link
 * cutline.console.web.AccessControl} checks each request before any other class sees it.
 */
@NullMarked
package cutline.console.web;

import org.jspecify.annotations.NullMarked;
