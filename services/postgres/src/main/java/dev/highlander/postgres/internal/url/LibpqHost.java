package dev.highlander.postgres.internal.url;

import dev.highlander.postgres.internal.url.LibpqSettings.Setting;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One of the hosts that libpq would try.
 *
 * @param name its name, as given; may be empty
 * @param target the address to connect to: the name, or a numeric address that was given with it
 * @param port its port
 */
record LibpqHost(String name, String target, int port) {
    private static final int DEFAULT_PORT = 5432;

    /** All hosts, in libpq's order. */
    static List<LibpqHost> of(LibpqSettings settings) {
        List<String> names = list(settings.get("host"));
        List<String> addresses = list(settings.get("hostaddr"));
        List<String> ports = list(settings.get("port"));
        int count = Math.max(1, addresses.isEmpty() ? names.size() : addresses.size());
        if (!names.isEmpty() && names.size() != count) {
            throw new IllegalArgumentException("The connection has " + names.size() + " values of host and " + count
                    + " of hostaddr. Give one hostaddr for each host.");
        }
        if (ports.size() > 1 && ports.size() != count) {
            throw new IllegalArgumentException("The database URL has " + count + " hosts and " + ports.size()
                    + " ports. Give one port for each host, or one for all.");
        }
        List<LibpqHost> hosts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            String name = names.isEmpty() ? "" : names.get(i);
            String address = addresses.isEmpty() ? "" : addresses.get(i);
            String port = ports.isEmpty() ? "" : ports.get(Math.min(i, ports.size() - 1));
            hosts.add(new LibpqHost(
                    name,
                    address.isEmpty() ? host(settings.get("host"), name) : numeric(settings.get("hostaddr"), address),
                    port(settings.get("port"), port)));
        }
        return hosts;
    }

    private static List<String> list(@Nullable Setting setting) {
        return setting == null || setting.value().isEmpty()
                ? List.of()
                : List.of(setting.value().split(",", -1));
    }

    private static String origin(@Nullable Setting setting) {
        return setting == null ? LibpqSettings.URL : setting.origin();
    }

    /** Without a host, libpq takes the socket of this machine's server, or localhost on systems without sockets. */
    private static String host(@Nullable Setting setting, String name) {
        if (name.isEmpty()) {
            return "localhost";
        }
        UrlChecks.refuseNoHost(origin(setting), name);
        return name;
    }

    private static String numeric(@Nullable Setting setting, String address) {
        if (!LibpqToDriver.isNumericAddress(address)) {
            throw new IllegalArgumentException(origin(setting)
                    + " has a hostaddr that is not a numeric address. Put a host name into the parameter host.");
        }
        return address;
    }

    private static int port(@Nullable Setting setting, String digits) {
        return digits.isEmpty() ? DEFAULT_PORT : UrlChecks.port(origin(setting), digits);
    }

    String address() {
        return (target.indexOf(':') < 0 ? target : "[" + target + "]") + ":" + port;
    }

    /** The host and the port, as in a line of the password file. */
    List<String> inPasswordFile() {
        return List.of(name.isEmpty() ? target : name, Integer.toString(port));
    }

    /**
     * Refuses an address that differs from the host's name. The driver would check the certificate against the address,
     * whereas libpq checks it against the name.
     */
    void refuseOtherName() {
        if (!target.equals(name) && !(name.isEmpty() && target.equals("localhost"))) {
            throw new IllegalArgumentException("The connection has a hostaddr and sslmode=verify-full. The Java driver"
                    + " can't check the certificate of a host that it reaches by another name. Leave hostaddr out.");
        }
    }
}
