package dev.highlander.internal.lifeline;

/**
 * The safety rules of a certificate of death: the part of rule 8 in {@code proof/spec/README.md} that all lock services share.
 * Tests override one at a time, and the simulation of Postgres must then find two running copies.
 */
public class CertificateRules {
    /** Only an orderly end of a connection points to a death. A firewall or another machine can cause a reset. */
    public boolean isHangUp(boolean orderly) {
        return orderly;
    }

    /**
     * A refused connection proves the death of a run that answered at that address within a lease and then hung up.
     *
     * @param answered whether the run has answered at the address, and no other run has since
     * @param age the time since the sending of the last challenge that it answered
     */
    public boolean provesDeath(boolean answered, long age, long leaseNanos, boolean hungUp) {
        return answered && age <= leaseNanos && hungUp;
    }
}
