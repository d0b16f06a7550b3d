package dev.highlander.explore;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks the names in the rules of an {@link Image}, which would silently ignore the rule for a field that was renamed. */
public final class FieldNames {
    private static final Pattern NAME = Pattern.compile("\"([A-Z]\\w*\\.[a-z]\\w*)\"");

    private FieldNames() {}

    /**
     * Returns the strings such as {@code "Life.beatAt"} in the source of {@code rules} that name no field.
     *
     * @param rules a test class of the module in the working directory
     * @param owners one class from each other jar or folder whose classes may declare the fields
     */
    public static Set<String> unknownIn(Class<?> rules, Class<?>... owners) throws Exception {
        Path source = Path.of("src/test/java", rules.getName().replace('.', '/') + ".java");
        Set<String> names = new TreeSet<>();
        NAME.matcher(Files.readString(source)).results().forEach(name -> names.add(name.group(1)));
        if (names.isEmpty()) {
            throw new IllegalArgumentException(source + " names no field.");
        }
        List<String> classes = new ArrayList<>(classesBeside(rules));
        for (Class<?> owner : owners) {
            classes.addAll(classesBeside(owner));
        }
        for (String type : classes) {
            String prefix = type.replaceFirst(".*[.$]\\d*", "") + ".";
            if (names.stream().anyMatch(name -> name.startsWith(prefix))) {
                for (Field field :
                        Class.forName(type, false, rules.getClassLoader()).getDeclaredFields()) {
                    names.remove(prefix + field.getName());
                }
            }
        }
        return names;
    }

    private static List<String> classesBeside(Class<?> type) throws Exception {
        Path location =
                Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
        if (Files.isDirectory(location)) {
            return classesBelow(location);
        }
        try (FileSystem jar = FileSystems.newFileSystem(location)) {
            return classesBelow(jar.getPath("/"));
        }
    }

    private static List<String> classesBelow(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.map(file -> root.relativize(file).toString())
                    .filter(name -> name.endsWith(".class"))
                    .map(name -> name.replaceFirst("\\.class$", "").replaceAll("[/\\\\]", "."))
                    .toList();
        }
    }
}
