/**
 * Controls the listener containers of Kafka, JMS and RabbitMQ. {@code Listeners} takes them from their registries, and a subclass of
 * {@code ListenerContainer} starts and stops each one. {@code GatedContainer} keeps a silent broker from holding up a stop, and
 * {@code ListenerRetries} ends retries after a lost key.
 */
@NullMarked
package dev.highlander.spring.internal.messaging.listeners;

import org.jspecify.annotations.NullMarked;
