package dev.highlander.cluster;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jgroups.Address;
import org.jgroups.protocols.Discovery;
import org.jgroups.protocols.dns.DNSResolver;
import org.jgroups.protocols.dns.DNS_PING;
import org.jgroups.stack.IpAddress;

/**
 * Finds members by DNS names, which it looks up for each search. A name without an address has no members yet.
 *
 * <p>A look-up takes long if the name server does not answer. Meanwhile, the addresses of the last look-up are used.
 */
final class DnsDiscovery implements DNSResolver {
    /** Each address that does not answer occupies a thread, of which JGroups has 200. */
    private static final int MAX_ADDRESSES = 100;

    private final List<HostPort> names;
    private final Lookup lookup;
    private final Consumer<List<InetAddress>> found;
    private final AtomicBoolean busy = new AtomicBoolean();
    private volatile List<Address> latest = List.of();

    interface Lookup {
        InetAddress[] addresses(String name) throws UnknownHostException;
    }

    /** {@code found} gets all addresses that a look-up has found. */
    DnsDiscovery(List<HostPort> names, Lookup lookup, Consumer<List<InetAddress>> found) {
        this.names = names;
        this.lookup = lookup;
        this.found = found;
    }

    /** Uses the record type SRV, because JGroups takes the port from such records. */
    Discovery discovery() {
        return new DNS_PING()
                .dnsQuery("all")
                .dnsRecordType(DNSRecordType.SRV.name())
                .dnsResolver(this);
    }

    @Override
    public List<Address> resolveIps(String query, DNSRecordType type) {
        if (busy.compareAndSet(false, true)) {
            try {
                List<IpAddress> now = lookUp();
                latest = some(now);
                found.accept(now.stream().map(IpAddress::getIpAddress).toList());
            } finally {
                busy.set(false);
            }
        }
        return latest;
    }

    /** The addresses that the names have now. */
    static List<HostPort> lookUp(List<HostPort> names) {
        return some(new DnsDiscovery(names, new FreshLookup(InetAddress::getAllByName), _ -> {}).lookUp()).stream()
                .map(at -> new HostPort(at.getIpAddress().getHostAddress(), at.getPort()))
                .toList();
    }

    /** Limits the number of addresses. The choice is random each time, because the first addresses may all be down. */
    static <T> List<T> some(List<? extends T> all) {
        List<T> some = new ArrayList<>(all);
        if (some.size() > MAX_ADDRESSES) {
            Collections.shuffle(some);
            some.subList(MAX_ADDRESSES, some.size()).clear();
        }
        return some;
    }

    /**
     * Whether the names list this node. Empty if the names have no address yet. Also empty if this node has a loopback address
     * and the names list only other machines, which can't reach this node.
     */
    static Optional<Boolean> lists(List<InetAddress> addresses, InetAddress own) {
        boolean isComparable = own.isLoopbackAddress()
                ? addresses.stream().anyMatch(InetAddress::isLoopbackAddress)
                : !addresses.isEmpty();
        return isComparable ? Optional.of(addresses.contains(own)) : Optional.empty();
    }

    private List<IpAddress> lookUp() {
        List<IpAddress> all = new ArrayList<>();
        for (HostPort name : names) {
            try {
                for (InetAddress address : lookup.addresses(name.host())) {
                    all.add(new IpAddress(address, name.port()));
                }
            } catch (UnknownHostException _) {
                // A service without pods has no address.
            }
        }
        return all;
    }

    @Override
    public void close() {}

    /**
     * Bypasses Java's cache of names. Java caches an address for 30 s and a failure for 10 s, unless the application sets
     * other times.
     *
     * <p>The cache distinguishes upper and lower case, and name servers do not. So each look-up uses another spelling.
     */
    record FreshLookup(Lookup java) implements Lookup {
        /**
         * Large enough that a cache entry expires before its spelling is used again. Small enough to keep the cache small if
         * entries never expire.
         */
        private static final int SPELLINGS = 1 << 8;

        private static final AtomicInteger ASKED = new AtomicInteger();

        @Override
        public InetAddress[] addresses(String name) throws UnknownHostException {
            try {
                return java.addresses(spelled(name, ASKED.incrementAndGet() % SPELLINGS));
            } catch (UnknownHostException _) {
                return java.addresses(name); // A hosts file may be case-sensitive.
            }
        }

        /** Each bit of {@code number} puts one letter in upper case, beginning at the end of the name. */
        static String spelled(String name, int number) {
            StringBuilder spelled = new StringBuilder(name.toLowerCase(Locale.ROOT));
            int bits = number;
            for (int i = spelled.length() - 1; i >= 0 && bits != 0; i--) {
                if (Character.isLowerCase(spelled.charAt(i))) {
                    if ((bits & 1) == 1) {
                        spelled.setCharAt(i, Character.toUpperCase(spelled.charAt(i)));
                    }
                    bits >>= 1;
                }
            }
            return spelled.toString();
        }
    }
}
