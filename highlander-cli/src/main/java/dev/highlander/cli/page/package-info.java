/**
 * Serves the page for {@code highlander page} and for the agent, and decides who may use it.
 *
 * <p>{@code PageRoutes} asks {@code Gate} whether a request may use the API, and answers it on a worker thread. The
 * page gets its readings from {@code LockServiceSource}.
 */
@NullMarked
package dev.highlander.cli.page;

import org.jspecify.annotations.NullMarked;
