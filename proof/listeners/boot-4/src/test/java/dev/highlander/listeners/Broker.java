package dev.highlander.listeners;

import dev.highlander.drills.fault.SilentProxy;
import java.util.List;

/** A real message broker on the loopback interface. */
interface Broker {
    /** The properties with which a Spring Boot application connects. */
    List<String> properties();

    /** Creates a queue or topic with the numbers from 0 to {@code count - 1}, and returns its name. */
    String backlog(int count) throws Exception;

    /** Opens a way to this broker that a test can cut. */
    SilentProxy newWire();

    /** The further properties with which an application takes that way, and waits for an answer for as long as its client can. */
    String[] propertiesThrough(SilentProxy wire);
}
