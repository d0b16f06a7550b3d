/**
 * The page and its JSON API, without a web server. A {@link dev.highlander.page.internal.Watch} reads the lock service for all
 * viewers, and {@link dev.highlander.page.internal.Page} answers their requests.
 *
 * <p>The watch has one thread, which reads a {@code Source} while there are viewers and for a while afterwards.
 * {@code ReadingHistory} adds a timeline to core's verdict on each reading, which makes a {@code Picture}.
 * {@code Page} runs on the threads of the web server, and sends the picture as JSON to the script that {@code Document}
 * serves.
 */
@NullMarked
package dev.highlander.page.internal;

import org.jspecify.annotations.NullMarked;
