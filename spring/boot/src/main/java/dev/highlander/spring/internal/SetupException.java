package dev.highlander.spring.internal;

import org.jspecify.annotations.Nullable;

/** The application can't be started as it is configured. */
public class SetupException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String what;
    private final String remedy;

    public SetupException(String what, String remedy) {
        this(what, remedy, null);
    }

    public SetupException(String what, String remedy, @Nullable Throwable cause) {
        super(what + " " + remedy, cause);
        this.what = what;
        this.remedy = remedy;
    }

    public String what() {
        return what;
    }

    public String remedy() {
        return remedy;
    }
}
