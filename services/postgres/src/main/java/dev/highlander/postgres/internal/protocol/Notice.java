package dev.highlander.postgres.internal.protocol;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Loss;
import dev.highlander.spi.Sent;

/** News of the protocol for claimants. Claims and holds have numbers. */
public sealed interface Notice {
    record Granted(long claim, long hold, LockId lock, long startNotBefore, Sent sent) implements Notice {}

    record Startable(long hold, long token) implements Notice {}

    record Lost(long hold, Loss why) implements Notice {}

    /** A check has confirmed all holds. It was sent at {@code sent}. */
    record Confirmed(Sent sent) implements Notice {}

    /** The session can't be relied on any more. Its socket has to be closed. */
    record Distrusted(Problem why) implements Notice {}
}
