package dev.highlander.cli.input;

import dev.highlander.internal.settings.SpellingSuggestion;
import dev.highlander.internal.settings.TextFile;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A file with one option per line, as {@code name=value} in the format of {@link Properties}.
 *
 * @param path the file
 * @param values its values, by the names of the options without dashes
 * @param source the option or variable that names the file
 */
record ConfigFile(Path path, Properties values, String source) {
    private static final int MAX_BYTES = 1 << 20;
    private static final Pattern LINE = Pattern.compile("\\s*([^\\s=:#!][^\\s=:]*)\\s*[=:]?\\s*(.*)");
    private static final Pattern COMMENT = Pattern.compile("\\s#");

    /**
     * Reads the file at {@code path}.
     *
     * @param known the names that it may contain
     * @throws FailedException if it can't be read, or contains anything else
     */
    static ConfigFile read(Path path, Set<String> known, String source) {
        ConfigFile file = new ConfigFile(path, once(path), source);
        String text = TextFile.read(path, MAX_BYTES, file::unusable);
        file.refuseOtherForms(text);
        try {
            file.values.load(new StringReader(text));
        } catch (IllegalArgumentException _) {
            throw file.unusable("it has a \\u that is not followed by four hexadecimal digits; write \\\\ for a \\");
        } catch (IOException e) {
            throw new UncheckedIOException("Reading a string in memory failed unexpectedly.", e);
        }
        file.values.replaceAll((_, value) -> value.toString().strip()); // "relay " would be another key
        file.refuseUnknown(known);
        return file;
    }

    private FailedException unusable(String why) {
        return FailedException.usage("The configuration file " + PrintableText.of(path.toString()) + " can't be used: "
                + why + ". Correct it, or give " + source + " another file.");
    }

    /**
     * Refuses syntax of other file formats, such as quotes. Such syntax would become part of the value, and could change the
     * key.
     */
    private void refuseOtherForms(String text) {
        boolean goesOn = false;
        for (String line : text.lines().toList()) {
            Matcher setting = LINE.matcher(line);
            if (!goesOn && setting.matches()) {
                String value = setting.group(2).strip();
                if (COMMENT.matcher(value).find()) {
                    throw otherForm(
                            "a comment after " + PrintableText.of(setting.group(1)), "Give it a line of its own", '#');
                }
                if (isQuoted(value)) {
                    throw otherForm(
                            "quotes around " + PrintableText.of(setting.group(1)), "Leave them out", value.charAt(0));
                }
            }
            goesOn = line.endsWith("\\");
        }
    }

    private FailedException otherForm(String what, String remedy, char sign) {
        return FailedException.usage("The configuration file " + PrintableText.of(path.toString()) + " has " + what
                + ", which would become part of the value. " + remedy + ", or write \\" + sign
                + " if you mean that character.");
    }

    static boolean isQuoted(String value) {
        return value.matches("\"[^\"]*\"|'[^']*'");
    }

    private void refuseUnknown(Set<String> known) {
        for (String name : new TreeSet<>(values.stringPropertyNames())) {
            if (!known.contains(name)) {
                throw FailedException.usage("The configuration file " + PrintableText.of(path.toString())
                        + " has the unknown name " + PrintableText.of(name) + "."
                        + SpellingSuggestion.of(name.startsWith("--") ? name.substring(2) : name, known)
                                .map(near -> " Did you mean " + near + "?")
                                .orElse(" Use the names of the long options, without the leading dashes."));
            }
        }
    }

    /** Returns properties that refuse a name that occurs twice. */
    private static Properties once(Path path) {
        return new Properties() {
            @Override
            public synchronized Object put(Object name, Object value) {
                if (super.put(name, value) != null) {
                    throw FailedException.usage("The configuration file " + PrintableText.of(path.toString()) + " has "
                            + PrintableText.of(name.toString()) + " twice. Remove one of them.");
                }
                return value;
            }
        };
    }
}
