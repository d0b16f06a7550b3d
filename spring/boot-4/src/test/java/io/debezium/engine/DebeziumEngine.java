package io.debezium.engine;

/** Stands for the real interface, which the starter knows only by name. */
public interface DebeziumEngine extends Runnable {}
