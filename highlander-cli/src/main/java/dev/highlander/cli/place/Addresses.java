package dev.highlander.cli.place;

import java.security.Security;

/** Limits how long the JVM keeps the addresses of servers. */
final class Addresses {
    private Addresses() {}

    /**
     * Shortens the JVM's DNS cache to 1 s, because a server's name may resolve to another address after a failover. By default
     * the JVM caches an address for 30 s, and a failed look-up for 10 s.
     *
     * <p>Call this before the first look-up, which reads both settings. Call it after logging is set up, because the first
     * change of a setting creates a logger.
     */
    static void forgetSoon() {
        if (Security.getProperty("networkaddress.cache.ttl") == null
                && System.getProperty("sun.net.inetaddr.ttl") == null) {
            Security.setProperty("networkaddress.cache.ttl", "1");
        }
        String negative = "networkaddress.cache.negative.ttl";
        if ("10".equals(Security.getProperty(negative))) { // the default of the JDK's own java.security
            Security.setProperty(negative, "1");
        }
    }
}
