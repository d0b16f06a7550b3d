package dev.highlander.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The manual of the previous release, from the Git history. */
final class PreviousRelease {
    private static final Path LISTS = Checkout.ROOT.resolve("proof/compatibility");

    private final Path root;

    private PreviousRelease(Path root) {
        this.root = root;
    }

    static PreviousRelease unpack() throws IOException, InterruptedException {
        List<String> releases = Files.readAllLines(LISTS.resolve("releases.txt"));
        String commit = releases.get(releases.size() - 1).split(" ", 2)[1];
        Path root = Files.createDirectories(Checkout.ROOT.resolve("proof/manual/target/" + commit));
        String archive = root.toRealPath() + ".tar";
        execute(Checkout.ROOT, "git", "archive", "-o", archive, commit, "README.md", "docs", "samples", "*/guide/*");
        execute(root, "tar", "-xf", archive);
        return new PreviousRelease(root);
    }

    private static void execute(Path directory, String... words) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(words)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as("%s: %s", List.of(words), output).isZero();
    }

    /** The examples and samples that an upgrade step changes, each with the first words of that step. */
    static Map<String, String> changed() throws IOException {
        return Files.readAllLines(LISTS.resolve("changed-examples.txt")).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split(" ", 2))
                .collect(toMap(parts -> parts[0], parts -> parts[1]));
    }

    /** Whether the release has an example or a sample of this name, such as {@code docs/java.md:70} or {@code samples/cdi}. */
    boolean has(String name) throws IOException {
        return Files.isDirectory(root.resolve(name))
                || allExamples().stream().map(this::nameOf).anyMatch(name::equals);
    }

    /**
     * The Java examples that must still work. An excerpt is replaced by the whole class that it shows. Excerpts of samples are left out,
     * because {@code .ci/run} builds the samples.
     */
    List<Example> examples() throws IOException {
        Map<String, String> changed = changed();
        List<Example> examples = new ArrayList<>();
        for (Example example : allExamples()) {
            if (!changed.containsKey(nameOf(example))) {
                examples.addAll(example.isExcerpt() ? wholeClassOf(example) : List.of(example));
            }
        }
        return examples;
    }

    private List<Example> wholeClassOf(Example excerpt) throws IOException {
        for (Path file : files(root, ".java")) {
            String code = ExamplesTest.withoutPackage(file);
            if (file.getParent().endsWith("guide")
                    && ExamplesTest.unindented(code).contains(ExamplesTest.unindented(excerpt.code()))) {
                return List.of(new Example(excerpt.page(), excerpt.line(), excerpt.language(), code));
            }
        }
        return List.of();
    }

    private List<Example> allExamples() throws IOException {
        List<Example> all = new ArrayList<>(Example.on(root.resolve("README.md")));
        for (Path page : files(root.resolve("docs"), ".md")) {
            all.addAll(Example.on(page));
        }
        return all;
    }

    private String nameOf(Example example) {
        return root.relativize(example.page()) + ":" + example.line();
    }

    private static List<Path> files(Path folder, String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .sorted()
                    .toList();
        }
    }
}
