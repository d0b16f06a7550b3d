package org.springframework.kafka.annotation;

/** Stands in for the annotation of Spring Kafka, which would bring ten megabytes of libraries for one example. */
public @interface KafkaListener {
    String id();

    String[] topics();

    String autoStartup();
}
