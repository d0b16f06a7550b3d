package dev.highlander.spring.internal.locks;

import dev.highlander.spring.internal.SetupException;

/** The application has no database that can keep its locks. */
final class NoLockServiceException extends SetupException {
    private static final long serialVersionUID = 1;

    NoLockServiceException(String what, String remedy) {
        super(what, remedy);
    }

    NoLockServiceException(String what, String remedy, Throwable cause) {
        super(what, remedy, cause);
    }
}
