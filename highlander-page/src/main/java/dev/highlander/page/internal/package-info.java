/**
 * The page and its JSON API, without a web server. A {@link dev.highlander.page.internal.Watch} reads the lock service for all
 * viewers, and {@link dev.highlander.page.internal.Page} answers their requests.
 */
@NullMarked
package dev.highlander.page.internal;

import org.jspecify.annotations.NullMarked;
