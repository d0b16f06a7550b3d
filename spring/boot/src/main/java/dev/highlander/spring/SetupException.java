package dev.highlander.spring;

import org.jspecify.annotations.Nullable;

/** The application can't be started as it is configured. */
sealed class SetupException extends RuntimeException permits NoLockServiceException {
    private static final long serialVersionUID = 1;

    private final String what;
    private final String remedy;

    SetupException(String what, String remedy, @Nullable Throwable cause) {
        super(what + " " + remedy, cause);
        this.what = what;
        this.remedy = remedy;
    }

    String what() {
        return what;
    }

    String remedy() {
        return remedy;
    }
}
