package dev.highlander.listeners;

import java.util.List;

/** A real message broker on the loopback interface. */
interface Broker {
    /** The properties with which a Spring Boot application connects. */
    List<String> properties();

    /** Creates a queue or topic with the numbers from 0 to {@code count - 1}, and returns its name. */
    String backlog(int count) throws Exception;
}
