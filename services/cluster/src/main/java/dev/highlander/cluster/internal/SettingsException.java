package dev.highlander.cluster.internal;

import java.util.function.Function;

/** The settings of a cluster are wrong. The message names them as methods of the builder, or on request as options of the command. */
public final class SettingsException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    /** How a message names the settings. {@code lookUps} are all ways to find nodes without a list of peers. */
    public record Names(String bind, String peers, String dns, String lookUps, String secret, String insecure) {}

    private static final Names METHODS = new Names(
            "bind(...)", "peers(...)", "dns(...)", "dns(...) or discovery(...)", "a secret(...)", "insecure()");

    private final transient Function<Names, String> message;

    public SettingsException(Function<Names, String> message) {
        super(message.apply(METHODS));
        this.message = message;
    }

    public SettingsException(Function<Names, String> message, Throwable cause) {
        super(message.apply(METHODS), cause);
        this.message = message;
    }

    public String messageWith(Names names) {
        return message.apply(names);
    }
}
