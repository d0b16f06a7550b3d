package org.springframework.data.mongodb.core.messaging;

/** Stands for the real interface, which the starter knows only by name. */
public interface MessageListenerContainer {}
