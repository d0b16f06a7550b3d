package dev.highlander.cli.agent;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Finds the character set of a job's output, which a mail has to name. */
final class OutputCharset {
    private OutputCharset() {}

    /** Returns UTF-8 if the output is valid in it, or else the character set that the job's locale names, or else Latin-1. */
    static Charset of(RunOutput.Copy output, Supplier<Map<String, String>> variables) {
        if (isUtf8(output)) {
            return UTF_8;
        }
        String locale = Stream.of("LC_ALL", "LC_CTYPE", "LANG")
                .map(variables.get()::get)
                .filter(value -> value != null && !value.isEmpty())
                .findFirst()
                .orElse("");
        String named =
                letters(locale.replaceFirst("^[^.]*@euro", ".ISO-8859-15").replaceAll("^[^.]*|@.*", ""));
        return Charset.availableCharsets().values().stream()
                .filter(charset ->
                        charset.canEncode() && letters(charset.name()).equalsIgnoreCase(named))
                .findFirst()
                .orElse(ISO_8859_1);
    }

    private static boolean isUtf8(RunOutput.Copy output) {
        ByteBuffer bytes = ByteBuffer.wrap(output.bytes());
        while (output.leftOut() > 0 && bytes.hasRemaining() && (bytes.get(bytes.position()) & 0xC0) == 0x80) {
            bytes.get(); // The copy begins within a character.
        }
        return !UTF_8.newDecoder()
                .decode(bytes, CharBuffer.allocate(bytes.remaining()), false)
                .isError();
    }

    /** A locale may spell ISO-8859-2 as {@code iso88592}. */
    private static String letters(String name) {
        return name.replaceAll("[^A-Za-z0-9]", "");
    }
}
