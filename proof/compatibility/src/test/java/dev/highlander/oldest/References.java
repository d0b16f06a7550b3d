package dev.highlander.oldest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.FieldVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.SpringAsmInfo;

/** Finds the fields and methods that classes use and a class path lacks, also in code that no test reaches. It loads no class. */
final class References {
    private static final int FIELD = 9;
    private static final int INTERFACE_METHOD = 11;

    private final ClassLoader path;
    private final Map<String, Set<String>> members = new HashMap<>();

    References(ClassLoader path) {
        this.path = path;
    }

    /** Checks all classes below {@code folder}. Members of the JDK are left to the compiler. */
    SortedSet<String> missingFor(Path folder) throws IOException {
        SortedSet<String> missing = new TreeSet<>();
        List<Path> files;
        try (Stream<Path> all = Files.walk(folder)) {
            files = all.filter(file -> file.toString().endsWith(".class")).toList();
        }
        for (Path file : files) {
            ClassReader user = new ClassReader(Files.readAllBytes(file));
            char[] buffer = new char[user.getMaxStringLength()];
            for (int entry = 1; entry < user.getItemCount(); entry++) {
                int at = user.getItem(entry); // in the constant pool, behind the tag; 0 for the second half of a long
                if (at == 0 || user.readByte(at - 1) < FIELD || user.readByte(at - 1) > INTERFACE_METHOD) {
                    continue;
                }
                String owner = user.readClass(at, buffer);
                int nameAndType = user.getItem(user.readUnsignedShort(at + 2));
                String member = user.readUTF8(nameAndType, buffer) + " " + user.readUTF8(nameAndType + 2, buffer);
                if (!owner.matches("(\\[|javax?/).*") && !membersOf(owner).contains(member)) {
                    missing.add(user.getClassName() + " uses " + owner + "." + member);
                }
            }
        }
        return missing;
    }

    /** The members of a type and of its supertypes; none if the path lacks it. */
    private Set<String> membersOf(String type) throws IOException {
        Set<String> known = members.get(type);
        if (known != null) {
            return known;
        }
        Set<String> found = new HashSet<>();
        members.put(type, found);
        try (var bytes = path.getResourceAsStream(type + ".class")) {
            if (bytes != null) {
                ClassReader reader = new ClassReader(bytes);
                reader.accept(collecting(found), ClassReader.SKIP_CODE);
                for (String each : reader.getInterfaces()) {
                    found.addAll(membersOf(each));
                }
                if (reader.getSuperName() != null) {
                    membersOf(reader.getSuperName()).stream()
                            .filter(member -> !member.startsWith("<init> "))
                            .forEach(found::add);
                }
            }
        }
        return found;
    }

    private static ClassVisitor collecting(Set<String> found) {
        return new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
            @Override
            public FieldVisitor visitField(int access, String name, String type, String signature, Object value) {
                found.add(name + " " + type);
                return null;
            }

            @Override
            public MethodVisitor visitMethod(
                    int access, String name, String type, String signature, String[] throwing) {
                found.add(name + " " + type);
                return null;
            }
        };
    }
}
