package dev.highlander.twins;

import dev.highlander.drills.JavaCommand;
import dev.highlander.drills.NodeProcess;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Builds the commands of the twins' JVMs. Their starts cost more than all else, so they share an archive of classes in {@code scratch}. */
record Launcher(Path releasedJar, Path scratch) {
    List<String> command(Twin twin, List<String> arguments) {
        List<String> path = new ArrayList<>(libraries());
        path.addAll(classPath(name -> !isLibrary(name) && (twin == Twin.CURRENT || !isHighlander(name))));
        if (twin == Twin.RELEASED) {
            path.add(releasedJar.resolveSibling("spring").toString());
            path.add(releasedJar.toString());
        }
        List<String> command = java(path, 96, arguments);
        if (Files.exists(archive())) {
            command.add(1, "-XX:SharedArchiveFile=" + archive());
        } else if (twin == Twin.PLAIN) {
            command.add(1, "-XX:DumpLoadedClassList=" + classList());
        }
        return command;
    }

    /** Archives the classes that an earlier twin has loaded. If that fails, later twins only start more slowly. */
    void archiveClasses(Path logs) throws InterruptedException {
        if (Files.exists(classList()) && Files.notExists(archive())) {
            List<String> command = java(libraries(), 512, List.of());
            command.addAll(
                    command.indexOf("-cp"),
                    List.of(
                            "-Xshare:dump",
                            "-XX:SharedClassListFile=" + classList(),
                            "-XX:SharedArchiveFile=" + archive()));
            try (NodeProcess dump = NodeProcess.start("archive", logs.resolve("archive.out"), command)) {
                dump.awaitEnd(Duration.ofMinutes(5));
            }
        }
    }

    private Path classList() {
        return scratch.resolve("classes-" + Runtime.version().feature() + ".txt");
    }

    private Path archive() {
        return scratch.resolve("classes-" + Runtime.version().feature() + ".jsa");
    }

    private static List<String> java(List<String> path, int heapMegabytes, List<String> arguments) {
        return new ArrayList<>(
                JavaCommand.of(String.join(File.pathSeparator, path), TwinApplication.class, heapMegabytes, arguments));
    }

    private static List<String> libraries() {
        return classPath(Launcher::isLibrary);
    }

    private static List<String> classPath(Predicate<String> byFileName) {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> byFileName.test(new File(entry).getName()))
                .toList();
    }

    private static boolean isLibrary(String name) {
        return name.endsWith(".jar") && !isHighlander(name);
    }

    /** Maven gives a module as its jar, or as its folder of classes. */
    private static boolean isHighlander(String name) {
        return name.startsWith("highlander") || name.equals("classes");
    }
}
