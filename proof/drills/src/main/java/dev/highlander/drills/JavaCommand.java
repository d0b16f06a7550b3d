package dev.highlander.drills;

import java.io.File;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The command line of another JVM like this one, made for a short start rather than for a long life. */
public final class JavaCommand {
    private JavaCommand() {}

    public static List<String> of(Class<?> main, List<String> arguments) {
        return of(main, 96, arguments);
    }

    /** With a heap of at most that many megabytes. */
    static List<String> of(Class<?> main, int heap, List<String> arguments) {
        return of(System.getProperty("java.class.path"), main, heap, arguments);
    }

    /** With the classes of Highlander from {@code jar}, and with no others but those beside {@code main}. */
    static List<String> on(Path jar, Class<?> main, List<String> arguments) {
        URI beside = URI.create(
                main.getProtectionDomain().getCodeSource().getLocation().toString());
        return of(jar + File.pathSeparator + Path.of(beside), main, 96, arguments);
    }

    public static List<String> of(String classPath, Class<?> main, int heap, List<String> arguments) {
        List<String> words = new ArrayList<>();
        words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        words.addAll(List.of("-Xshare:auto", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx" + heap + "m"));
        words.addAll(List.of("-cp", classPath));
        words.add(main.getName());
        words.addAll(arguments);
        return words;
    }
}
