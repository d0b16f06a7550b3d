/**
 * The parts that listeners and pollers share. Their libraries start by themselves, and their stops can return while a handler still works.
 * So a {@code Receiver} takes over the start, and sees by a {@code HandlerGate} when the work has ended.
 */
@NullMarked
package dev.highlander.spring.internal.messaging.receiver;

import org.jspecify.annotations.NullMarked;
