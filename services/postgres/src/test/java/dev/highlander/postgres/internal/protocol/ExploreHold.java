package dev.highlander.postgres.internal.protocol;

import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.postgres.internal.protocol.SimOptions.Mistake;

/** A real hold, with the mistakes that can be made with one. */
final class ExploreHold implements Hold {
    private final Hold real;
    private final ExploreNode node;
    private final boolean evidence;
    private final boolean certificate;
    private boolean startedEarly;

    ExploreHold(Hold real, ExploreNode node, boolean evidence, boolean certificate) {
        this.real = real;
        this.node = node;
        this.evidence = evidence;
        this.certificate = certificate;
    }

    /** Whether it need not settle because whoever was last is dead. */
    boolean hasCertificate() {
        return certificate;
    }

    /** Whether it need not settle. */
    boolean hasEvidence() {
        return evidence;
    }

    void startsEarly() {
        startedEarly = true;
    }

    boolean startedEarly() {
        return startedEarly;
    }

    @Override
    public Key key() {
        return real.key();
    }

    @Override
    public long token() {
        return startedEarly ? 0 : real.token();
    }

    @Override
    public long startNotBefore() {
        return real.startNotBefore();
    }

    @Override
    public long deadBy() {
        boolean lies = node.makes(Mistake.STARTS_WITHOUT_A_LOOK_AT_THE_LEASE) && !node.hasChild();
        return lies ? Long.MAX_VALUE : real.deadBy();
    }

    /** The end of the lease, whatever mistakes are made about it. */
    long trueDeadBy() {
        return real.deadBy();
    }

    @Override
    public void release() {
        node.release(real);
    }
}
