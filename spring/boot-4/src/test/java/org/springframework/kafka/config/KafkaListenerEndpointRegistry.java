package org.springframework.kafka.config;

import org.springframework.context.SmartLifecycle;

/** Stands in for the registry of Spring Kafka, whose containers are lifecycles, too. */
public interface KafkaListenerEndpointRegistry {
    SmartLifecycle getListenerContainer(String id);
}
