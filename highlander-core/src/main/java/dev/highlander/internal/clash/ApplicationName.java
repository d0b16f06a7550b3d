package dev.highlander.internal.clash;

import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Names an application. The name must stay the same across its versions, or a rolling upgrade would look like a clash. */
public final class ApplicationName {
    /** The JVM does not quote blanks in {@code C:\Program Files\orders.jar --port 80}. */
    private static final Pattern JAR_IN_A_FOLDER = Pattern.compile("\\S*[/\\\\].*?\\.jar(?=\\s|$)");

    /** A version, or the hash of a commit. */
    private static final Pattern VERSION = Pattern.compile("[-_.](v?[0-9]|[0-9a-f]{7,40}\\b).*");

    /** Jars and classes that start many applications, so that their names identify none. */
    private static final Pattern LAUNCHER =
            Pattern.compile("app|application|jboss-modules|main|quarkus-run|server|service|start"
                    + "|(com\\.sun|io\\.quarkus|jdk|org\\.(apache|codehaus|eclipse|jboss|springframework))\\..*");

    /** Classes that may be on the call stack between {@code connect()} and the application. */
    private static final Pattern BETWEEN = Pattern.compile("(dev\\.highlander|java|jdk|org\\.springframework)\\..*");

    private ApplicationName() {}

    /** Returns a name that a user has given, unless it is blank. */
    public static String check(String name) {
        if (Objects.requireNonNull(name, "name").isBlank()) {
            throw new IllegalArgumentException(
                    "The application's name is empty. Give it at least one visible character.");
        }
        return name;
    }

    /**
     * Returns the main class of this JVM, or its jar without a version. For a launcher, it returns the caller's package.
     * Returns null if nothing identifies the application.
     */
    static @Nullable String ofThisJvm() {
        List<String> callers = StackWalker.getInstance()
                .walk(frames -> frames.map(StackWalker.StackFrame::getClassName).toList());
        return of(System.getProperty("sun.java.command", ""), callers);
    }

    /** {@code callers} are the names of classes, the innermost first. */
    static @Nullable String of(String command, List<String> callers) {
        Matcher path = JAR_IN_A_FOLDER.matcher(command);
        String main = path.lookingAt() ? path.group() : command.strip().split("\\s", 2)[0];
        if (main.isEmpty() || main.startsWith("dev.highlander.")) {
            return null;
        }
        String name = main.endsWith(".jar") ? nameOfJar(main) : main;
        if (!LAUNCHER.matcher(name).matches()) {
            return name;
        }
        return callers.stream()
                .filter(caller -> !BETWEEN.matcher(caller).matches())
                .findFirst()
                .map(caller -> caller.contains(".") ? caller.substring(0, caller.lastIndexOf('.')) : caller)
                .orElse(name);
    }

    private static String nameOfJar(String path) {
        String jar = path.substring(Math.max(path.lastIndexOf('/'), path.lastIndexOf('\\')) + 1, path.length() - 4);
        String name = VERSION.matcher(jar).replaceFirst("");
        return name.isEmpty() ? jar : name;
    }
}
