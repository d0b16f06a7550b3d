/**
 * Controls the flows and leader roles of Spring Integration. {@code InboundFlow} and {@code PollingRoles} both use {@code Pollers}, which
 * decides the order of a stop and the time for each step. Only the package {@code sources} sees into the sources of files and mails.
 */
@NullMarked
package dev.highlander.spring.internal.messaging.pollers;

import org.jspecify.annotations.NullMarked;
