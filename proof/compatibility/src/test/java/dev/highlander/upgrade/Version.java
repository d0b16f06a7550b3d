package dev.highlander.upgrade;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A version of the {@code highlander} command.
 *
 * @param name how the test calls it
 * @param jar the single jar that holds all of it
 * @param spring its module for Spring Boot, which the jar lacks
 * @param options for the JVM of the command
 */
public record Version(String name, Path jar, Path spring, List<String> options) {
    /** The commits of the releases, by their numbers, with the latest at the end. */
    static final Map<String, String> COMMITS = readReleases();

    /** The number of the latest release, beside which a node of this version must run. */
    static final String PREVIOUS = List.copyOf(COMMITS.keySet()).get(COMMITS.size() - 1);

    private static final Path JAR = Path.of("highlander-cli", "target", "highlander.jar");
    private static final Path SPRING = Path.of("spring", "boot", "target", "classes");
    private static final File NOTHING = new File("/dev/null");

    /** Builds the previous release ahead of the tests. {@code .ci/run} runs this file as a source, so it may use only the JDK. */
    public static void main(String[] args) throws IOException, InterruptedException {
        previous();
    }

    private static Map<String, String> readReleases() {
        Map<String, String> commits = new LinkedHashMap<>();
        try {
            for (String line : Files.readAllLines(repository().resolve("proof/compatibility/releases.txt"))) {
                String[] words = line.split(" ", 2);
                commits.put(words[0], words[1]);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return commits;
    }

    /** The version that is being built; this module comes after the command in the build. */
    public static Version present() {
        return new Version("new", repository().resolve(JAR), repository().resolve(SPRING), List.of());
    }

    public static Version previous() throws IOException, InterruptedException {
        return released(PREVIOUS);
    }

    /** A released version. It is built from the history once, and kept in the local Maven repository under its commit. */
    public static Version released(String number) throws IOException, InterruptedException {
        Path kept = mavenRepository().resolve("dev/highlander/released").resolve(COMMITS.get(number));
        if (Files.notExists(kept)) {
            keep(number, kept);
        }
        return new Version(
                "v" + number.replace('.', '_'), kept.resolve("highlander.jar"), kept.resolve("spring"), List.of());
    }

    /** The folder appears in one step, because builds of other checkouts may use it at the same time. */
    private static void keep(String number, Path kept) throws IOException, InterruptedException {
        Path work = Files.createTempDirectory(Files.createDirectories(kept.getParent()), "building-");
        try {
            Path sources = Files.createDirectory(work.resolve("sources"));
            Path result = Files.createDirectory(work.resolve("result"));
            build(COMMITS.get(number), sources, work.resolve("build.log"));
            Files.move(sources.resolve(JAR), result.resolve("highlander.jar"));
            Files.move(sources.resolve(SPRING), result.resolve("spring"));
            Files.move(result, kept, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            if (Files.notExists(kept)) { // otherwise another build was faster
                throw e;
            }
        } finally {
            try (Stream<Path> files = Files.walk(work)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    private static Path mavenRepository() {
        String usual = System.getProperty("user.home") + "/.m2/repository";
        return Path.of(System.getProperty("highlander.repository", usual)).toAbsolutePath();
    }

    private static void build(String commit, Path sources, Path log) throws IOException, InterruptedException {
        Path archive = sources.resolveSibling("sources.tar");
        execute(
                repository(),
                log,
                "The released version is built from commit " + commit
                        + ", which git can't read. If this clone is shallow,"
                        + " fetch all of its history: \"git fetch --unshallow\", or \"fetch-depth: 0\" in GitHub Actions.",
                List.of("git", "archive", "--output=" + archive, commit));
        execute(sources, log, "The sources can't be unpacked.", List.of("tar", "-xf", archive.toString()));
        execute(
                sources,
                log,
                "The released version can't be built.",
                List.of(
                        sources.resolve("mvnw").toString(),
                        "--batch-mode",
                        "--quiet",
                        "-Dmaven.repo.local=" + mavenRepository(),
                        "-Pfast",
                        "-Derrorprone.main=-XDfast", // it has passed these checks, which take most of the time
                        "-Dmaven.test.skip=true",
                        "-pl",
                        "highlander-cli,spring/boot",
                        "-am",
                        "package"));
    }

    private static void execute(Path directory, Path log, String problem, List<String> words)
            throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(words)
                .directory(directory.toFile())
                .redirectInput(NOTHING)
                .redirectErrorStream(true)
                .redirectOutput(Redirect.to(log.toFile()));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        // These builds are too short to gain from the C2 compiler.
        builder.environment().merge("MAVEN_OPTS", " -XX:TieredStopAtLevel=1", String::concat);
        Process process = builder.start();
        try {
            if (process.waitFor() != 0) {
                throw new AssertionError(problem + "\n" + String.join(" ", words) + "\n" + Files.readString(log));
            }
        } finally {
            process.destroyForcibly();
        }
    }

    private static Path repository() {
        return Path.of("").toAbsolutePath().getParent().getParent();
    }

    Version with(String... jvmOptions) {
        return new Version(name, jar, spring, List.of(jvmOptions));
    }

    /** Not yet started. */
    public ProcessBuilder command(List<String> arguments) {
        return java(
                Stream.concat(options.stream(), Stream.of("-jar", jar.toString()))
                        .toList(),
                arguments);
    }

    /** A Spring application of these tests on this version. All other libraries are those of the tests. */
    public ProcessBuilder application(Class<?> main, List<String> arguments) {
        List<String> path = new ArrayList<>(List.of("target/test-classes", spring.toString(), jar.toString()));
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (entry.endsWith(".jar") && !new File(entry).getName().startsWith("highlander")) {
                path.add(entry);
            }
        }
        return java(List.of("-cp", String.join(File.pathSeparator, path), main.getName()), arguments);
    }

    private static ProcessBuilder java(List<String> program, List<String> arguments) {
        List<String> words = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        words.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx64m"));
        words.addAll(program);
        words.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(words);
        builder.environment().keySet().removeIf(variable -> variable.startsWith("HIGHLANDER_"));
        return builder;
    }
}
