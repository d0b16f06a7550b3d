package dev.highlander.spi;

import dev.highlander.internal.settings.PercentEscapes;
import dev.highlander.internal.settings.ServiceSwitch;
import dev.highlander.internal.settings.TextFile;
import dev.highlander.lock.LockSettings;
import dev.highlander.spi.LockServiceProvider.Context;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Reads a URL of the form {@code scheme:location?name=value&name=value}, together with the values of {@link LockSettings#set}. A
 * setting means the same in both places. Percent escapes are decoded, but a plus sign does not become a space.
 */
public final class ServiceUrl {
    private static final int MAX_SECRET_LENGTH = 4096;

    private final String location;
    private final Map<String, String> values;
    private final Set<String> inUrl = new HashSet<>();

    private ServiceUrl(String location, LockSettings settings) {
        this.location = location;
        this.values = new HashMap<>(settings.values());
    }

    /**
     * Reads the URL and the values of {@code settings}.
     *
     * @throws IllegalArgumentException if a parameter is not among the provider's settings, or has two different values
     */
    public static ServiceUrl of(LockSettings settings, LockServiceProvider provider) {
        String rest = settings.url().substring(settings.url().indexOf(':') + 1);
        int query = rest.indexOf('?');
        ServiceUrl url =
                new ServiceUrl(PercentEscapes.decode(query < 0 ? rest : rest.substring(0, query), "The URL"), settings);
        if (query >= 0) {
            for (String parameter : rest.substring(query + 1).split("&", -1)) {
                if (!parameter.isEmpty()) {
                    url.add(parameter, provider);
                }
            }
        }
        return url;
    }

    /**
     * Reads only the values of {@code settings}, for a provider that passes its URL on to a driver. Warns if that URL has a parameter
     * that is meant for Highlander, because most drivers ignore it.
     */
    public static ServiceUrl ofValues(LockSettings settings, Context context) {
        for (String name : ServiceSwitch.namesAnd("namespace", "lease", "ledger", "job-records", "listen")) {
            if (settings.url().contains("?" + name + "=") || settings.url().contains("&" + name + "=")) {
                context.warn("The parameter " + name + " has no effect in this URL, which is for the database's driver."
                        + " Set it outside the URL: in LockSettings, as a property of Spring Boot, or as --" + name
                        + ".");
            }
        }
        return new ServiceUrl(settings.url(), settings);
    }

    private void add(String parameter, LockServiceProvider provider) {
        int equals = parameter.indexOf('=');
        String name = equals < 0 ? parameter : parameter.substring(0, equals);
        if (!provider.settings().contains(name)) {
            // If a password contains an ampersand, this name is the rest of the password.
            boolean mayBeSecret = inUrl.stream().anyMatch(each -> each.equals("secret") || each.endsWith("password"));
            throw new IllegalArgumentException(
                    mayBeSecret
                            ? "The URL has an unknown parameter after its secret. Write an & in a secret as %26."
                            : unknownSetting(provider, name));
        }
        String value = equals < 0 ? "true" : PercentEscapes.decode(parameter.substring(equals + 1), "The URL");
        String earlier = values.put(name, value);
        if (earlier != null && !earlier.equals(value)) {
            throw new IllegalArgumentException("The setting " + name + " has two values, "
                    + (inUrl.contains(name) ? "both in the URL" : "one in the URL and one as a separate setting")
                    + ". Give it once.");
        }
        inUrl.add(name);
    }

    static String unknownSetting(LockServiceProvider provider, String name) {
        return "The lock service \"" + provider.name() + "\" has no setting \"" + printable(name)
                + "\". "
                + (provider.settings().isEmpty()
                        ? "Leave it out."
                        : "It has these: " + String.join(", ", new TreeSet<>(provider.settings())) + ".");
    }

    /** After a mistyped separator, a name or a value can end with the next parameter, which may be a secret. */
    private static String printable(String text) {
        return text.replaceAll("\\p{Cntrl}", "?").replaceFirst("(?is)(password|secret)[=:].*", "$1…");
    }

    /** The text between the scheme's colon and the parameters, including any slashes. */
    public String location() {
        return location;
    }

    /** Whether the URL itself gives this setting. */
    public boolean isInUrl(String name) {
        return inUrl.contains(name);
    }

    /** The value of a setting. */
    public Optional<String> get(String name) {
        return Optional.ofNullable(values.get(name));
    }

    /**
     * Reads the secret in the file that a setting names, without the white space that editors and {@code echo} add.
     *
     * @throws IllegalArgumentException if the file can't be read, or has more than 4096 bytes
     */
    public Optional<String> secretInFile(String name) {
        return get(name)
                .map(file -> TextFile.read(
                                Path.of(file),
                                MAX_SECRET_LENGTH,
                                why -> new IllegalArgumentException("The secret file " + printable(file)
                                        + " can't be used: " + why + ". Correct it, or give " + name + " another one."))
                        .strip());
    }

    /**
     * Whether a switch is on. It is off by default, and a parameter without a value turns it on.
     *
     * @throws IllegalArgumentException if its value is neither true nor false
     */
    public boolean isOn(String name) {
        String value = values.getOrDefault(name, "false");
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false" -> false;
            default -> throw invalid(name, "true or false");
        };
    }

    /**
     * Returns the exception for a setting with a wrong value. Its message quotes the value, then says "Write" and
     * {@code expected}.
     */
    public IllegalArgumentException invalid(String name, String expected) {
        return new IllegalArgumentException("The setting " + name + " has the value \""
                + printable(values.getOrDefault(name, "")) + "\". Write " + expected + ".");
    }
}
