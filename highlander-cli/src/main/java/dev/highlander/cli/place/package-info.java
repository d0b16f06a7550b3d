/**
 * Turns {@code --locks} and its short forms into a lock service, by way of its provider.
 *
 * <p>{@code LockServiceOptions} reads the options, and falls back on {@code DATABASE_URL} if they name no lock service.
 * {@code Providers} finds the provider, in this jar or in the folder of {@code --drivers}. The result is a
 * {@code LockServiceClient}, through which a command joins as a node, reads the status or sends a request. These calls block the
 * command's thread.
 */
@NullMarked
package dev.highlander.cli.place;

import org.jspecify.annotations.NullMarked;
