package dev.highlander.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** A block of code in the README or the manual, with the number of its first line. */
record Example(Path page, int line, String language, String code) {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^( *)```(\\w*)\n(.*?)^ *```");
    private static final Pattern CLASS = Pattern.compile("(?m)^(public )?class ");

    /** The examples in Java. */
    static List<Example> all() throws IOException {
        return in("java");
    }

    /** The examples whose language matches the regular expression {@code languages}. */
    static List<Example> in(String languages) throws IOException {
        List<Example> all = new ArrayList<>(on(Checkout.ROOT.resolve("README.md"), languages));
        for (Path page : Checkout.files(".md")) {
            if (page.startsWith(Checkout.ROOT.resolve("docs")) || page.startsWith(Checkout.ROOT.resolve("samples"))) {
                all.addAll(on(page, languages));
            }
        }
        return all;
    }

    /** The examples in Java on one page. */
    static List<Example> on(Path page) throws IOException {
        return on(page, "java");
    }

    static List<Example> on(Path page, String languages) throws IOException {
        String text = Files.readString(page);
        return BLOCK.matcher(text)
                .results()
                .filter(block -> block.group(2).matches(languages))
                .map(block -> {
                    int linesBefore =
                            (int) text.substring(0, block.start(3)).lines().count();
                    return new Example(
                            page,
                            linesBefore + 1,
                            block.group(2),
                            block.group(3).indent(-block.group(1).length()));
                })
                .toList();
    }

    /** A sample's own page shows excerpts. On other pages, a class without its imports is an excerpt. */
    boolean isExcerpt() {
        return page.startsWith(Checkout.ROOT.resolve("samples"))
                || (!code.startsWith("import ") && CLASS.matcher(code).find());
    }

    @Override
    public String toString() {
        return Checkout.ROOT.relativize(page) + ":" + line;
    }
}
