/**
 * Carries out an operator's requests: step-downs, moves, drains and pauses. A drain or a pause is called a standstill.
 * This package sees a singleton only as a {@code LocalSingleton}, so a wrong or lost message never causes a second
 * copy.
 *
 * <p>The asker, which need not be a node, uses {@code Requester} and waits on its own thread. On each node,
 * {@code MoveHandler} and {@code StandstillRunner} answer. They have no threads of their own, and run on the thread
 * that brings the event.
 *
 * <p>A drain goes like this:
 *
 * <ol>
 *   <li>The asker takes a {@code DirectorySnapshot} from the lock service, and asks the nodes for their state in a
 *       {@code RollCall}. If these {@code RequestFindings} do not show the node's name, the request is refused unless
 *       it is forced.
 *   <li>The asker stores the request if the lock service has notes, and then sends it to the nodes.
 *   <li>Each node's {@code StandstillMachine} decides whether the request is in force. The singletons of the drained
 *       node stop their children and leave their keys to others.
 *   <li>A second roll call waits for these stops, and {@code StandstillVerdict} makes the receipt.
 *   <li>{@code ConfirmationMachine} holds that receipt back while an {@code UnseenHolder} or a reserved run may go on.
 * </ol>
 *
 * <p>A step-down or a move is not stored. After the first step, {@code MoveMachine} asks nodes to leave the key to
 * others for a while, and {@code MoveVerdict} makes the receipt.
 *
 * <p>Only Highlander's own modules may use this package.
 */
@NullMarked
package dev.highlander.internal.request;

import org.jspecify.annotations.NullMarked;
