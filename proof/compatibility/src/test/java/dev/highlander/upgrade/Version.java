package dev.highlander.upgrade;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A version of the {@code highlander} command.
 *
 * @param name how the test calls it
 * @param jar the single jar that holds all of it
 * @param spring its module for Spring Boot, which the jar lacks. Only 0.2.0 and this version have it
 */
record Version(String name, Path jar, Path spring) {
    /** The commits of the releases. */
    private static final Map<String, String> COMMITS = Map.of(
            "0.1.0", "f2423bb92abdb0ddbb87414d6fc15f91ad19fe82",
            "0.2.0", "6f850b0b180f8beb0c4c0c17e81476759db92aac");

    private static final Path JAR = Path.of("highlander-cli", "target", "highlander.jar");
    private static final String SPRING = "highlander-spring-boot";
    private static final File NOTHING = new File("/dev/null");

    /** Builds the releases ahead of the tests. {@code .ci/run} runs this file as a source, so it may use only the JDK. */
    public static void main(String[] args) throws IOException, InterruptedException {
        for (String number : COMMITS.keySet()) {
            released(number);
        }
    }

    /** The version that is being built; this module comes after the command in the build. */
    static Version present() {
        return new Version("new", repository().resolve(JAR), repository().resolve("spring/boot/target/classes"));
    }

    /** A released version. It is built from the repository's history once, and kept until the next {@code clean}. */
    static Version released(String number) throws IOException, InterruptedException {
        Path directory = Path.of("target", "released", number).toAbsolutePath();
        Path kept = directory.resolve("highlander.jar");
        Path sources = directory.resolve("sources");
        Path spring = sources.resolve(SPRING).resolve("target/classes");
        boolean withSpring = number.equals("0.2.0");
        if (!Files.exists(kept) || (withSpring && !Files.exists(spring))) {
            Files.createDirectories(sources);
            String modules = "highlander-cli" + (withSpring ? "," + SPRING : "");
            build(COMMITS.get(number), modules, sources, directory.resolve("build.log"));
            Files.move(sources.resolve(JAR), kept, StandardCopyOption.ATOMIC_MOVE);
        }
        return new Version("v" + number.replace('.', '_'), kept, spring);
    }

    private static void build(String commit, String modules, Path sources, Path log)
            throws IOException, InterruptedException {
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
                        "-Dmaven.repo.local=" + System.getProperty("highlander.repository"),
                        "-Pfast",
                        "-Derrorprone.main=-XDfast", // it has passed these checks, which take most of the time
                        "-Dmaven.test.skip=true",
                        "-pl",
                        modules,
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

    /** Not yet started. */
    ProcessBuilder command(List<String> arguments) {
        return java(List.of("-jar", jar.toString()), arguments);
    }

    /** A Spring application of these tests on this version. All other libraries are those of the tests. */
    ProcessBuilder application(Class<?> main, List<String> arguments) {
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
