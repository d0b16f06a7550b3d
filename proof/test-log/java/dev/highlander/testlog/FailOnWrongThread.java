package dev.highlander.testlog;

import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails a test after a call on the wrong thread, even if a runner has caught the error. If tests run in parallel, the next one that ends
 * fails, and the stack trace shows the call. The root pom registers this class in every module.
 */
public final class FailOnWrongThread implements AfterEachCallback, AfterAllCallback {
    private final AtomicReference<?> firstCall = findFirstCall();

    public FailOnWrongThread() {}

    private static AtomicReference<?> findFirstCall() {
        try {
            return (AtomicReference<?>) Class.forName("dev.highlander.internal.thread.WrongThread")
                    .getField("FIRST_CALL")
                    .get(null);
        } catch (ReflectiveOperationException e) {
            return new AtomicReference<>(); // this module does not use core
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        if (firstCall.getAndSet(null) instanceof AssertionError call) {
            throw call;
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        afterEach(context);
    }
}
