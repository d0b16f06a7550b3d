package dev.highlander.spi;

import dev.highlander.internal.lifeline.ListenAddress;
import dev.highlander.spi.LockServiceProvider.Context;
import dev.highlander.supervisor.CheckReturnValue;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The setting {@code listen}, which turns certificates of death on. It is immutable and opens nothing; {@link Lifelines} does.
 */
public final class Listen {
    /** The name of the setting. A provider that supports certificates has it among its {@link LockServiceProvider#settings()}. */
    public static final String SETTING = "listen";

    /** The default: no port is opened. */
    public static final Listen OFF = new Listen(false, null, 0, null, OwnPort.NEXT_PORT);

    static final int LAST_PORT = 65_535;

    final boolean auto;
    final @Nullable ListenAddress named;
    final int port;
    final @Nullable Guard guard;
    final OwnPort ownPort;

    /** The port of this process, if a guard has the given one. */
    enum OwnPort {
        NEXT_PORT,
        FREE_PORT,
        NOWHERE
    }

    /** Another process that listens, and ends only after all children of this one: the guard of {@code highlander run}. */
    public interface Guard {
        /**
         * Makes the guard listen at {@code address}. Called before any key is taken, and again only after a failure.
         *
         * @throws IllegalStateException if it can't
         */
        default void listenAt(InetSocketAddress address) {}

        /** The guard's run id and address, as two words; null while no guard listens. Must return at once. */
        @Nullable
        String announcement();
    }

    private Listen(boolean auto, @Nullable ListenAddress named, int port, @Nullable Guard guard, OwnPort ownPort) {
        this.auto = auto;
        this.named = named;
        this.port = port;
        this.guard = guard;
        this.ownPort = ownPort;
    }

    /**
     * Reads {@code auto}, {@code auto:7000}, {@code 10.0.0.5:7000}, {@code [fd00::5]:7000} or {@code off}.
     *
     * @throws IllegalArgumentException with the remedy, for any other text
     */
    public static Listen parse(String text) {
        String word = Objects.requireNonNull(text, "listen").strip().toLowerCase(Locale.ROOT);
        if (word.equals("off") || word.equals("false")) { // YAML reads off as false
            return OFF;
        }
        if (word.equals("auto") || word.startsWith("auto:")) {
            String port = word.equals("auto") ? "0" : word.substring("auto:".length());
            if (!port.matches("[0-9]{1,5}") || Integer.parseInt(port) > LAST_PORT) {
                throw new IllegalArgumentException("\"" + ListenAddress.printable(text)
                        + "\" has no valid port. Write auto for a free port, or a port up to 65535 as in auto:7000.");
            }
            return new Listen(true, null, Integer.parseInt(port), null, OwnPort.NEXT_PORT);
        }
        ListenAddress address = ListenAddress.parse(text.strip(), "auto, auto:7000, or ");
        return new Listen(false, address, address.port(), null, OwnPort.NEXT_PORT);
    }

    /**
     * Reads the setting of a provider, as {@code context} {@linkplain Context#listen completes} it.
     *
     * @throws IllegalArgumentException with the remedy, if the value is wrong
     */
    public static Listen of(ServiceUrl settings, Context context) {
        Listen listen;
        try {
            listen = parse(settings.get(SETTING).orElse("off"));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("The setting listen is wrong: " + e.getMessage());
        }
        return listen.isOn() ? context.listen(listen) : listen;
    }

    /**
     * Announces {@code by} together with this process. The guard gets the port, and this process the next one. All children then
     * count as covered.
     */
    @CheckReturnValue
    public Listen guardedBy(Guard by) {
        return new Listen(auto, named, port, Objects.requireNonNull(by, "guard"), ownPort);
    }

    /**
     * Announces a guard without this process. This is safe only if no child can outlive both the guard and its lock.
     */
    @CheckReturnValue
    public Listen guardAlone() {
        return new Listen(auto, named, port, guard, OwnPort.NOWHERE);
    }

    /** Makes a guarded process listen on a free port instead of the next one. Without an address, its guard is announced alone. */
    @CheckReturnValue
    public Listen withoutNextPort() {
        boolean listens = ownPort != OwnPort.NOWHERE && (auto || named != null);
        return new Listen(auto, named, port, guard, listens ? OwnPort.FREE_PORT : OwnPort.NOWHERE);
    }

    public boolean isOn() {
        return auto || named != null || guard != null;
    }

    /** The named address; empty for {@code auto} and {@code off}. */
    public Optional<InetSocketAddress> address() {
        return Optional.ofNullable(named).map(at -> new InetSocketAddress(at.address(), port));
    }

    /** The port, or 0 for a free one. */
    public int port() {
        return port;
    }

    /** Returns the form that {@link #parse} reads. */
    @Override
    public String toString() {
        return named != null ? named.toString() : !auto ? "off" : port == 0 ? "auto" : "auto:" + port;
    }
}
