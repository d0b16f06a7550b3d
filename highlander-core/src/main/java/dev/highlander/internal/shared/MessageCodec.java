package dev.highlander.internal.shared;

import dev.highlander.lock.Messages;
import java.lang.System.Logger.Level;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The format of texts between nodes. A text has one or more messages, separated by semicolons. A message has words,
 * separated by blanks and encoded as in a URL's query.
 *
 * <p>Nodes of all versions share this format. A node ignores a message whose first word it does not know, and extra
 * words at the end.
 */
public final class MessageCodec {
    private static final System.Logger LOG = System.getLogger("dev.highlander");
    private static final int MAX_NAME_LENGTH = 1000;

    private MessageCodec() {}

    /** Refuses a name that would not fit in a message, or would disturb a log. */
    public static void check(String name) {
        if (name.length() > MAX_NAME_LENGTH || name.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(
                    "A name of " + name.length() + " characters can't be sent to other nodes." + " Use at most "
                            + MAX_NAME_LENGTH + ", without control characters.");
        }
    }

    /** Makes a sentence for people fit in a message, beside its other words. */
    public static String fitted(String sentence) {
        String line = sentence.replaceAll("\\p{Cc}+", " ");
        int length = Math.min(line.length(), MAX_NAME_LENGTH);
        while (message("", line.substring(0, length)).length() > Messages.MAX_LENGTH / 2) {
            length /= 2;
        }
        return line.substring(0, length);
    }

    /** Writes each word as its {@code toString()}, so pass only texts, keys, numbers and booleans. */
    public static String message(String first, Object... words) {
        StringBuilder text = new StringBuilder(first);
        for (Object word : words) {
            text.append(' ').append(URLEncoder.encode(word.toString(), StandardCharsets.UTF_8));
        }
        return text.toString();
    }

    /** Returns the word for a constant: its name in lower case. So renaming such a constant changes the format. */
    public static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    /** Reads what {@link #word} writes. An unknown word throws, so {@link #read} ignores its message. */
    public static <E extends Enum<E>> E constant(Class<E> type, String word) {
        return Enum.valueOf(type, word.toUpperCase(Locale.ROOT));
    }

    /** Packs the messages into as few texts as possible. */
    public static List<String> texts(List<String> messages) {
        List<String> texts = new ArrayList<>();
        StringBuilder text = new StringBuilder();
        for (String next : messages) {
            if (!text.isEmpty() && text.length() + 1 + next.length() > Messages.MAX_LENGTH) {
                texts.add(text.toString());
                text.setLength(0);
            }
            text.append(text.isEmpty() ? "" : ";").append(next);
        }
        if (!text.isEmpty()) {
            texts.add(text.toString());
        }
        return texts;
    }

    /** Sends texts, and only logs a failure. Nodes ask again for a lost text, or a later text replaces it. */
    public static void send(Messages nodes, List<String> texts) {
        try {
            texts.forEach(nodes::send);
        } catch (RuntimeException e) {
            LOG.log(Level.WARNING, "A message to other nodes was not sent.", e);
        }
    }

    /**
     * Reads the messages of a text. {@code reader} gets the words of one message, and returns null if it does not know
     * the first word. If it throws, as for too few words, the message is ignored.
     */
    public static <M> List<M> read(String text, Function<String[], @Nullable M> reader) {
        List<M> messages = new ArrayList<>();
        for (String each : text.split(";", -1)) {
            try {
                String[] words = each.split(" ", -1);
                for (int i = 0; i < words.length; i++) {
                    words[i] = URLDecoder.decode(words[i], StandardCharsets.UTF_8);
                }
                M message = reader.apply(words);
                if (message != null) {
                    messages.add(message);
                }
            } catch (IllegalArgumentException | ArithmeticException | IndexOutOfBoundsException _) {
                // Too few words, or not a key, a number, a time or an address.
            }
        }
        return messages;
    }

    /** Reads only the messages whose first word is {@code head}. */
    public static <M> List<M> read(String text, String head, Function<String[], M> reader) {
        Function<String[], @Nullable M> chosen = words -> words[0].equals(head) ? reader.apply(words) : null;
        return read(text, chosen);
    }

    /** Returns the first message that begins with {@code head} and can be read. */
    public static <M> Optional<M> readFirst(String text, String head, Function<String[], M> reader) {
        return read(text, head, reader).stream().findFirst();
    }
}
