package dev.highlander.spring.internal.singleton;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;
import org.springframework.util.ClassUtils;

/**
 * Finds in a bean's bytecode the methods that a method calls on {@code this}. Such calls bypass the bean's proxy, so Spring's
 * annotations on the called methods have no effect.
 */
final class SelfCalls {
    private final Map<String, Method> methods = new HashMap<>();
    private final Map<String, Set<String>> calls = new HashMap<>();
    private final Set<String> owners = new HashSet<>();

    private SelfCalls(Class<?> type) {
        for (Class<?> each = type; each != null && each != Object.class; each = each.getSuperclass()) {
            owners.add(Type.getInternalName(each));
            for (Method method : each.getDeclaredMethods()) {
                methods.putIfAbsent(method.getName() + Type.getMethodDescriptor(method), method);
            }
        }
    }

    /** Returns all methods of {@code type} that {@code from} reaches. Empty if the bytecode can't be read. */
    static List<Method> of(Class<?> type, Method from) {
        SelfCalls search = new SelfCalls(type);
        try {
            for (Class<?> each = type; each != null && each != Object.class; each = each.getSuperclass()) {
                search.read(each);
            }
        } catch (IOException | IllegalArgumentException e) { // the class may be too new for Spring's reader
            return List.of();
        }
        return search.reachedFrom(from.getName() + Type.getMethodDescriptor(from));
    }

    private void read(Class<?> type) throws IOException {
        try (InputStream bytes = type.getResourceAsStream(ClassUtils.getClassFileName(type))) {
            if (bytes != null) {
                new ClassReader(bytes).accept(new Calls(), ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
            }
        }
    }

    private List<Method> reachedFrom(String start) {
        Set<String> reached = new LinkedHashSet<>();
        Deque<String> left = new ArrayDeque<>(Set.of(start));
        while (!left.isEmpty()) {
            for (String called : calls.getOrDefault(left.remove(), Set.of())) {
                if (!called.equals(start) && reached.add(called)) {
                    left.add(called);
                }
            }
        }
        return reached.stream()
                .flatMap(each -> Stream.ofNullable(methods.get(each)))
                .toList();
    }

    private final class Calls extends ClassVisitor {
        Calls() {
            super(SpringAsmInfo.ASM_VERSION);
        }

        @Override
        public MethodVisitor visitMethod(
                int access,
                String name,
                String descriptor,
                @Nullable String signature,
                String @Nullable [] exceptions) {
            // Skip an overridden method: the subclass was read first.
            return calls.containsKey(name + descriptor) ? new MethodVisitor(api) {} : new Body(name + descriptor);
        }
    }

    /**
     * Collects the calls of one method. Ignores them all if the method obtains another reference to the bean, such as its proxy
     * from a field. Then the receiver of a call is unknown.
     */
    private final class Body extends MethodVisitor {
        private final String name;
        private final Set<String> called = new LinkedHashSet<>();
        private boolean otherReference;

        Body(String name) {
            super(SpringAsmInfo.ASM_VERSION);
            this.name = name;
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String method, String descriptor, boolean isInterface) {
            otherReference |= isBean(Type.getReturnType(descriptor));
            if (opcode != Opcodes.INVOKESTATIC && owners.contains(owner)) {
                called.add(method + descriptor);
            }
        }

        /** Collects lambdas and method references. */
        @Override
        public void visitInvokeDynamicInsn(String method, String descriptor, Handle bootstrap, Object... arguments) {
            for (Object argument : arguments) {
                if (argument instanceof Handle handle && owners.contains(handle.getOwner())) {
                    called.add(handle.getName() + handle.getDesc());
                }
            }
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String field, String descriptor) {
            otherReference |= isBean(Type.getType(descriptor));
        }

        @Override
        public void visitTypeInsn(int opcode, String type) {
            otherReference |= opcode == Opcodes.CHECKCAST && owners.contains(type);
        }

        @Override
        public void visitEnd() {
            calls.put(name, otherReference ? Set.of() : called);
        }

        private boolean isBean(Type type) {
            return type.getSort() == Type.OBJECT && owners.contains(type.getInternalName());
        }
    }
}
