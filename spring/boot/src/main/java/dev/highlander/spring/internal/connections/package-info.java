/**
 * Aborts a singleton's database connections when its key is lost, and warns of pools where that fails. Only Highlander
 * may use this package.
 *
 * <p>{@code TermConnections} makes each data source a {@code TermDataSource} for the threads of singletons. Other
 * threads get their connections unchanged. {@code HandlerCutOff} notes those of listeners and pollers, and aborts them
 * before a halt. {@code PoolWaitCheck} gives the warnings. {@code TakeoverClearing} ends the
 * transactions of earlier terms.
 */
@NullMarked
package dev.highlander.spring.internal.connections;

import org.jspecify.annotations.NullMarked;
