package dev.highlander.spring.internal.singleton;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.Label;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;
import org.springframework.util.ClassUtils;

/** Finds in the bytecode of a bean's class which methods its methods call. */
final class MethodCalls {
    /**
     * A call in the body of a method.
     *
     * @param from the signature of that method
     * @param owner the name of the type on which it calls
     * @param receiver {@link #THIS}, or the name of the field of {@code this} on which it calls. Null if that is unknown
     */
    record Call(
            String from,
            String owner,
            String name,
            String descriptor,
            @Nullable String receiver) {
        static final String THIS = "this";

        /** Ignores the return type, which an override may narrow. */
        boolean hasSignatureOf(Method method) {
            return name.equals(method.getName())
                    && Arrays.equals(Type.getArgumentTypes(descriptor), Type.getArgumentTypes(method));
        }
    }

    private final Map<String, Method> methods = new HashMap<>();
    private final Map<String, Body> bodies = new HashMap<>();
    private final Set<String> owners = new HashSet<>();

    private MethodCalls(Class<?> type) {
        for (Class<?> each = type; each != null && each != Object.class; each = each.getSuperclass()) {
            owners.add(Type.getInternalName(each));
            for (Method method : each.getDeclaredMethods()) {
                methods.putIfAbsent(signature(method), method);
            }
        }
    }

    /** Finds no calls if the bytecode can't be read. */
    static MethodCalls in(Class<?> type) {
        MethodCalls search = new MethodCalls(type);
        try {
            for (Class<?> each = type; each != null && each != Object.class; each = each.getSuperclass()) {
                search.read(each);
            }
        } catch (IOException | IllegalArgumentException _) { // the class may be too new for Spring's reader
            search.bodies.clear();
        }
        return search;
    }

    /** Returns the methods that {@code from} reaches by calls on {@code this}. Such calls bypass the bean's proxy. */
    List<Method> onThis(Method from) {
        return methodsOf(reachedFrom(from, body -> !body.otherReference));
    }

    /** Returns the methods of this class that {@code from} reaches, on any object. */
    List<Method> reachedFrom(Method from) {
        return methodsOf(reachedFrom(from, _ -> true));
    }

    private List<Method> methodsOf(Set<String> signatures) {
        return signatures.stream()
                .flatMap(each -> Stream.ofNullable(methods.get(each)))
                .toList();
    }

    /** Returns the methods in the source code of the class and its superclasses, in a fixed order. */
    List<Method> declared() {
        return new TreeMap<>(methods)
                .values().stream().filter(each -> !each.isSynthetic()).toList();
    }

    /** Whether {@code method} has a loop, and can end only by an exception. */
    boolean neverReturns(Method method) {
        Body body = bodies.get(signature(method));
        return body != null && body.jumps && !body.returns;
    }

    /** Returns the calls of {@code from}, and of the methods and lambdas of this class that it reaches. */
    Stream<Call> behind(Method from) {
        return Stream.concat(
                callsOf(signature(from)), reachedFrom(from, _ -> true).stream().flatMap(this::callsOf));
    }

    private Stream<Call> callsOf(String signature) {
        return Stream.ofNullable(bodies.get(signature)).flatMap(body -> body.calls.stream());
    }

    private static String signature(Method method) {
        return method.getName() + Type.getMethodDescriptor(method);
    }

    private void read(Class<?> type) throws IOException {
        try (InputStream bytes = type.getResourceAsStream(ClassUtils.getClassFileName(type))) {
            if (bytes != null) {
                new ClassReader(bytes).accept(new Calls(), ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
            }
        }
    }

    private Set<String> reachedFrom(Method from, Predicate<Body> isFollowed) {
        String start = signature(from);
        Set<String> reached = new LinkedHashSet<>();
        Deque<String> left = new ArrayDeque<>(Set.of(start));
        while (!left.isEmpty()) {
            Body body = bodies.get(left.remove());
            for (String called : body != null && isFollowed.test(body) ? body.called : Set.<String>of()) {
                if (!called.equals(start) && reached.add(called)) {
                    left.add(called);
                }
            }
        }
        return reached;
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
            return bodies.containsKey(name + descriptor)
                    ? new MethodVisitor(api) {}
                    : new Body(name + descriptor, Modifier.isStatic(access));
        }
    }

    /** Collects the calls of one method. */
    private final class Body extends MethodVisitor {
        private final String name;
        private final boolean isStatic;
        private final List<Call> calls = new ArrayList<>();
        /** The signatures of the methods of this class that it calls. */
        private final Set<String> called = new LinkedHashSet<>();
        /** The classes of which it has made an object. A call on such a class may reach that object instead of a bean. */
        private final Set<String> instantiated = new HashSet<>();
        /** Whether it obtains another reference to the bean, such as its proxy from a field. Then the receiver of a call is unknown. */
        private boolean otherReference;

        /** The reference on top of the stack, in the form of {@link Call#receiver}. */
        private @Nullable String top;

        private boolean jumps;
        private boolean returns;

        Body(String name, boolean isStatic) {
            super(SpringAsmInfo.ASM_VERSION);
            this.name = name;
            this.isStatic = isStatic;
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String method, String descriptor, boolean isInterface) {
            otherReference |= isBean(Type.getReturnType(descriptor));
            if (opcode != Opcodes.INVOKESTATIC) {
                add(owner, method, descriptor, descriptor.startsWith("()"));
            } else if (owners.contains(owner)) {
                called.add(method + descriptor);
            }
            // The compiler checks the receiver of a method reference like this.
            top = owner.equals("java/util/Objects") && method.equals("requireNonNull") ? top : null;
        }

        /** Collects lambdas and method references. */
        @Override
        public void visitInvokeDynamicInsn(String method, String descriptor, Handle bootstrap, Object... arguments) {
            for (Object argument : arguments) {
                if (argument instanceof Handle handle && handle.getTag() >= Opcodes.H_INVOKEVIRTUAL) {
                    boolean isBound = Type.getArgumentTypes(descriptor).length == 1;
                    add(handle.getOwner(), handle.getName(), handle.getDesc(), isBound);
                }
            }
            top = null;
        }

        private void add(String owner, String method, String descriptor, boolean isOnTop) {
            String type = ClassUtils.convertResourcePathToClassName(owner);
            String receiver = isOnTop ? top : null;
            if (receiver != null || !instantiated.contains(owner)) {
                calls.add(new Call(name, type, method, descriptor, receiver));
            }
            if (owners.contains(owner)) {
                called.add(method + descriptor);
            }
        }

        @Override
        public void visitVarInsn(int opcode, int variable) {
            top = opcode == Opcodes.ALOAD && variable == 0 && !isStatic ? Call.THIS : null;
        }

        @Override
        public void visitJumpInsn(int opcode, Label target) {
            jumps = true;
        }

        @Override
        public void visitLabel(Label label) {
            top = null; // another branch may have left another reference
        }

        @Override
        public void visitInsn(int opcode) {
            returns |= opcode >= Opcodes.IRETURN && opcode <= Opcodes.RETURN;
            top = opcode == Opcodes.DUP || opcode == Opcodes.POP ? top : null;
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String field, String descriptor) {
            otherReference |= isBean(Type.getType(descriptor));
            top = opcode == Opcodes.GETFIELD && Call.THIS.equals(top) ? field : null;
        }

        @Override
        public void visitTypeInsn(int opcode, String type) {
            if (opcode == Opcodes.NEW) {
                instantiated.add(type);
            }
            otherReference |= opcode == Opcodes.CHECKCAST && owners.contains(type);
            top = opcode == Opcodes.CHECKCAST ? top : null;
        }

        @Override
        public void visitEnd() {
            bodies.put(name, this);
        }

        private boolean isBean(Type type) {
            return type.getSort() == Type.OBJECT && owners.contains(type.getInternalName());
        }
    }
}
