package dev.highlander.cli;

import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.jar.JarOutputStream;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;

/**
 * An archive of classes for the JVMs that tests start, as the launcher makes one for users. It halves the processor
 * time of each start. Every user may read it and its jars, because some tests start the command as another user.
 */
final class ClassArchive {
    /** The command lacks these libraries, and each jar of the class path slows its start. */
    private static final Pattern ONLY_FOR_TESTS = Pattern.compile(
            "(junit|opentest4j|apiguardian|assertj|byte-buddy|awaitility|hamcrest|surefire|h2|xz|(highlander-)?embedded)-.*");

    /** Made once for all tests of this JVM. */
    private static final ClassArchive SHARED = new ClassArchive();

    private final Path directory;
    private final List<String> options = new ArrayList<>();

    private ClassArchive() {
        try {
            directory = Files.createTempDirectory("highlander-classes");
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
            Runtime.getRuntime().addShutdownHook(new Thread(this::remove));
            List<String> classPath = List.of("-cp", jars());
            Path archive = directory.resolve("classes.jsa");
            if (make(archive, classPath)) {
                options.addAll(List.of("-XX:SharedArchiveFile=" + archive, "-Dhighlander.archive=" + archive));
            }
            options.addAll(classPath);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException("interrupted while the class archive was made", e);
        }
    }

    /** Options for Java: the class path of these tests, and the archive if this Java can make one. */
    static List<String> options() {
        return SHARED.options;
    }

    /** The class path of these tests, each directory as a jar: an archive is made from jars only. */
    private String jars() throws IOException {
        List<String> jars = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            Path path = Path.of(entry);
            if (!entry.isEmpty()
                    && Files.exists(path)
                    && !path.endsWith("servers/target/classes")
                    && !ONLY_FOR_TESTS.matcher(path.getFileName().toString()).matches()) {
                Path jar = directory.resolve(jars.size() + ".jar");
                if (Files.isDirectory(path)) {
                    pack(path, jar);
                } else {
                    Files.copy(path, jar);
                }
                Files.setPosixFilePermissions(jar, PosixFilePermissions.fromString("rw-r--r--"));
                jars.add(jar.toString());
            }
        }
        return String.join(File.pathSeparator, jars);
    }

    private static void pack(Path classes, Path jar) throws IOException {
        try (JarOutputStream out = new JarOutputStream(new BufferedOutputStream(Files.newOutputStream(jar)));
                Stream<Path> files = Files.walk(classes)) {
            out.setLevel(Deflater.NO_COMPRESSION);
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                out.putNextEntry(new ZipEntry(classes.relativize(file).toString()));
                Files.copy(file, out);
                out.closeEntry();
            }
        }
    }

    /** Returns false if this Java can't make an archive. */
    private boolean make(Path archive, List<String> classPath) throws IOException, InterruptedException {
        Path locks = Files.createDirectory(directory.resolve("locks"));
        List<String> command = new ArrayList<>(Wrapper.JAVA);
        command.add("-XX:ArchiveClassesAtExit=" + archive);
        command.addAll(classPath);
        command.addAll(List.of(Rehearsal.class.getName(), locks.toString()));
        Process made = new ProcessBuilder(command)
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.DISCARD)
                .start();
        return made.waitFor() == 0 && Files.exists(archive);
    }

    private void remove() {
        try (Stream<Path> files = Files.walk(directory)) {
            files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
