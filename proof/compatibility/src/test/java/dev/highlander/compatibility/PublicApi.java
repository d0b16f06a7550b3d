package dev.highlander.compatibility;

import java.io.IOException;
import java.io.InputStream;
import java.lang.module.ModuleDescriptor;
import java.lang.reflect.Modifier;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The modules and types that an application can name, with their signatures. */
final class PublicApi {
    private final SortedSet<String> lines = new TreeSet<>();

    private PublicApi() {}

    /** Of the modules that these classes are from. */
    static SortedSet<String> of(List<Class<?>> modules) throws IOException, URISyntaxException {
        PublicApi api = new PublicApi();
        for (Class<?> one : modules) {
            Path place = Path.of(
                    one.getProtectionDomain().getCodeSource().getLocation().toURI());
            if (Files.isDirectory(place)) {
                api.add(place);
            } else {
                try (FileSystem jar = FileSystems.newFileSystem(place)) {
                    api.add(jar.getPath("/"));
                }
            }
        }
        return api.lines;
    }

    private void add(Path module) throws IOException {
        Predicate<String> exported = exportedBy(module.resolve("module-info.class"));
        try (Stream<Path> files = Files.walk(module.resolve("dev"))) {
            files.map(file -> module.relativize(file).toString())
                    .filter(file -> file.endsWith(".class") && !file.endsWith("-info.class"))
                    .filter(file -> !file.contains("internal")) // some of these need optional libraries
                    .map(file -> load(file.substring(0, file.length() - ".class".length())))
                    .filter(type -> exported.test(type.getPackageName()) && canBeNamed(type))
                    .forEach(type -> lines.addAll(Signatures.of(type)));
        }
    }

    private static boolean isPromised(String packageName) {
        return !packageName.matches(".*\\.internal(\\..*)?");
    }

    /** A module without a descriptor exports all its packages. */
    private Predicate<String> exportedBy(Path descriptor) throws IOException {
        if (Files.notExists(descriptor)) {
            return PublicApi::isPromised;
        }
        try (InputStream bytes = Files.newInputStream(descriptor)) {
            ModuleDescriptor module = ModuleDescriptor.read(bytes);
            List<String> exported = module.exports().stream()
                    .filter(each -> !each.isQualified())
                    .map(ModuleDescriptor.Exports::source)
                    .filter(PublicApi::isPromised)
                    .toList();
            exported.forEach(each -> lines.add("module " + module.name() + " exports " + each));
            return exported::contains;
        }
    }

    private static Class<?> load(String file) {
        try {
            return Class.forName(file.replace('/', '.'), false, PublicApi.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
    }

    private static boolean canBeNamed(Class<?> type) {
        boolean accessible = (type.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0;
        return accessible && (type.getDeclaringClass() == null || canBeNamed(type.getDeclaringClass()));
    }
}
