package dev.highlander.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** A block of Java in the README or the manual, with the number of its first line. */
record Example(Path page, int line, String code) {
    private static final Pattern BLOCK = Pattern.compile("(?s)```java\n(.*?)```");

    static List<Example> all() throws IOException {
        List<Example> all = new ArrayList<>(on(Checkout.ROOT.resolve("README.md")));
        for (Path page : Checkout.files(".md")) {
            if (page.startsWith(Checkout.ROOT.resolve("docs"))) {
                all.addAll(on(page));
            }
        }
        return all;
    }

    static List<Example> on(Path page) throws IOException {
        String text = Files.readString(page);
        return BLOCK.matcher(text)
                .results()
                .map(block -> {
                    int linesBefore =
                            (int) text.substring(0, block.start(1)).lines().count();
                    return new Example(page, linesBefore + 1, block.group(1));
                })
                .toList();
    }

    @Override
    public String toString() {
        return Checkout.ROOT.relativize(page) + ":" + line;
    }
}
