package dev.highlander.spring.internal.messaging.receiver;

import dev.highlander.spring.internal.SetupException;
import java.lang.System.Logger.Level;

/** A setting with which a handover could lose a message or overlap its handler. {@code why} is a clause, and {@code remedy} a sentence. */
public record UnprotectedReason(String why, String remedy) {
    public SetupException refusal(String origin) {
        return new SetupException(description(origin), remedy);
    }

    public void warn(String origin) {
        Receiver.LOG.log(Level.WARNING, description(origin) + " " + remedy);
    }

    private String description(String origin) {
        return origin + " is a @ClusterSingleton, but " + why + ".";
    }
}
