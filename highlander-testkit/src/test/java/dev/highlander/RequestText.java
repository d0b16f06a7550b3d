package dev.highlander;

import dev.highlander.internal.request.StandstillMessage;
import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.internal.shared.Stamp;
import java.util.concurrent.atomic.AtomicLong;

/** Makes the text of a request for a test that sends it itself, because a real asker would wait for the nodes' time to pass. */
final class RequestText {
    private static final AtomicLong VERSION = new AtomicLong();

    private RequestText() {}

    /** Adds a stamp that is later than all that this class has given before. */
    static String of(String request) {
        return new SharedRecord("", new Stamp(0, VERSION.incrementAndGet(), "test"), request).text();
    }

    static String of(StandstillMessage request) {
        return of(StandstillMessage.write(request));
    }
}
