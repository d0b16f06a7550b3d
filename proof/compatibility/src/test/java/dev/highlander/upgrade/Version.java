package dev.highlander.upgrade;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A version of the {@code highlander} command.
 *
 * @param name how the test calls it
 * @param jar the single jar that holds all of it
 * @param spring its module for Spring Boot, which the jar lacks. It is not built for 0.1.0
 * @param options for the JVM of the command
 */
public record Version(String name, Path jar, Path spring, List<String> options) {
    /** The release that tests run beside this version: the latest, unless {@code -Dhighlander.released} names another. */
    public static final String TESTED = System.getProperty("highlander.released", "0.12.0");

    /** The commits of the releases. */
    static final Map<String, String> COMMITS = Map.ofEntries(
            Map.entry("0.1.0", "f2423bb92abdb0ddbb87414d6fc15f91ad19fe82"),
            Map.entry("0.2.0", "6f850b0b180f8beb0c4c0c17e81476759db92aac"),
            Map.entry("0.3.0", "4b902873a09a767c894966183ea29205bb9992e2"),
            Map.entry("0.4.0", "75bcb02fbbeb3778d74d4d7305b42a371994cba2"),
            Map.entry("0.5.0", "66fbb30c7645f3f39f3784cbe93b573a71387720"),
            Map.entry("0.6.0", "7fad9fd835d82af091f075aec0f86795ef684871"),
            Map.entry("0.7.0", "cbd3a928c6b563a9015d6affb932055a451fc45d"),
            Map.entry("0.8.0", "b2eccc5fc5874e25474e5735e133a464b8e5bdb9"),
            Map.entry("0.9.0", "bcc438782357f63cc438fa8fe796c0f4d4ed1a35"),
            Map.entry("0.10.0", "e1087b220eb71057e3aa083b34541e9f3241d5e9"),
            Map.entry("0.11.0", "ab2caaf5fe16c6c8b6ed986469a10934f2665c67"),
            Map.entry("0.12.0", "602a12c1b85dfe7c2f96c7063b9398f4ecc9342e"));

    private static final Path JAR = Path.of("highlander-cli", "target", "highlander.jar");
    private static final File NOTHING = new File("/dev/null");

    /**
     * Builds the named releases, or else {@link #TESTED}, ahead of the tests. {@code .ci/run} runs this file as a source, so it may use
     * only the JDK.
     */
    public static void main(String[] args) throws IOException, InterruptedException {
        for (String number : args.length == 0 ? List.of(TESTED) : List.of(args)) {
            released(number);
        }
    }

    /** The version that is being built; this module comes after the command in the build. */
    public static Version present() {
        return new Version(
                "new", repository().resolve(JAR), repository().resolve("spring/boot/target/classes"), List.of());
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
            String spring = springFolder(number);
            String modules = "highlander-cli" + (spring.isEmpty() ? "" : "," + spring);
            build(COMMITS.get(number), modules, sources, work.resolve("build.log"));
            Files.move(sources.resolve(JAR), result.resolve("highlander.jar"));
            if (!spring.isEmpty()) {
                Files.move(sources.resolve(spring).resolve("target/classes"), result.resolve("spring"));
            }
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

    /** The folder of the module for Spring Boot, or an empty text if no application of this release is tested. */
    private static String springFolder(String number) {
        return switch (number) {
            case "0.1.0" -> "";
            case "0.2.0" -> "highlander-spring-boot";
            default -> "spring/boot";
        };
    }

    private static Path mavenRepository() {
        String usual = System.getProperty("user.home") + "/.m2/repository";
        return Path.of(System.getProperty("highlander.repository", usual)).toAbsolutePath();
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
                        "-Dmaven.repo.local=" + mavenRepository(),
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
