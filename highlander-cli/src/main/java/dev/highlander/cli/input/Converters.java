package dev.highlander.cli.input;

import dev.highlander.Location;
import dev.highlander.internal.reservation.Reservation;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.spi.Listen;
import java.net.URI;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads the values of options: by their types, or by a converter that an option names. */
public final class Converters {
    private Converters() {}

    /** Registers a converter for each type of option in {@code commands}. */
    public static void register(CommandLine commands) {
        register(commands, Key.class, Key::parse);
        register(commands, Namespace.class, Namespace::new);
        register(commands, Node.class, Node::named);
        register(commands, Lease.class, Converters::lease);
        register(commands, Duration.class, Durations::parse);
        register(commands, URI.class, Location::parseAddress);
        register(commands, Listen.class, Listen::parse);
        register(commands, Integer.class, Converters::number);
        register(commands, int.class, Converters::number);
    }

    private static <T> void register(CommandLine commands, Class<T> type, Function<String, T> reader) {
        commands.registerConverter(type, new Reader<>() {
            @Override
            protected T read(String text) {
                return reader.apply(text);
            }
        });
    }

    /** Reads a value. If the library refuses it, the library's message is shown. */
    public abstract static class Reader<T> implements ITypeConverter<T> {
        /**
         * Parses {@code text}.
         *
         * @throws IllegalArgumentException if {@code text} is not a valid value
         */
        protected abstract T read(String text);

        @Override
        public final T convert(String text) {
            try {
                return read(text);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(LibraryMessage.of(e));
            }
        }
    }

    /** The setting {@code outlast}. It is compared with the lease later, when that is known. */
    public static final class OfOutlast extends Reader<Duration> {
        @Override
        protected Duration read(String text) {
            Duration outlast = Durations.parseLimit(text);
            if (!outlast.isZero()
                    && (outlast.compareTo(Lease.MIN) < 0 || outlast.compareTo(Reservation.MAX_LENGTH) > 0)) {
                throw Durations.refusal(
                        text, "is out of range. Write at least the lease and at most 1d, or 0 to reserve nothing.");
            }
            return outlast;
        }
    }

    /** A duration, or 0 for no limit. */
    public static final class OfLimit extends Reader<Duration> {
        @Override
        protected Duration read(String text) {
            return Durations.parseLimit(text);
        }
    }

    private static Lease lease(String text) {
        Duration length = Durations.parse(text);
        if (length.compareTo(Lease.MIN) < 0 || length.compareTo(Lease.MAX) > 0) {
            throw Durations.refusal(
                    text,
                    "is out of range. Write a lease from " + Lease.MIN.toMillis() + "ms to " + Lease.MAX.toHours()
                            + "h; 10s suits most.");
        }
        return Lease.of(length);
    }

    /** A count, from 0 on. */
    public static int number(String text) {
        if (!text.matches("[0-9]{1,9}")) {
            throw new IllegalArgumentException(
                    "\"" + PrintableText.of(text) + "\" is not a number. Write a whole number, such as 3.");
        }
        return Integer.parseInt(text);
    }

    /** Reads an enum constant, written in lower case with dashes. The iterator lists all choices for shell completion. */
    public abstract static class OfChoice<E extends Enum<E>> extends Reader<E> implements Iterable<String> {
        private final Map<String, E> choices = new LinkedHashMap<>();

        protected OfChoice(Class<E> type) {
            for (E choice : type.getEnumConstants()) {
                choices.put(choice.name().toLowerCase(Locale.ROOT).replace('_', '-'), choice);
            }
        }

        @Override
        protected E read(String text) {
            E choice = choices.get(text.toLowerCase(Locale.ROOT));
            if (choice == null) {
                List<String> words = List.copyOf(choices.keySet());
                int last = words.size() - 1;
                throw new IllegalArgumentException("There is no \"" + PrintableText.of(text) + "\". Write "
                        + String.join(", ", words.subList(0, last)) + " or " + words.get(last) + ".");
            }
            return choice;
        }

        @Override
        public Iterator<String> iterator() {
            return choices.keySet().iterator();
        }
    }
}
