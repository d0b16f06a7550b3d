package dev.highlander.spring.internal.singleton;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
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
     * @param owner the name of the type on which it calls
     * @param isUnconditional whether it is a plain call that comes before every branch of that body
     */
    record Call(String owner, String name, String descriptor, boolean isUnconditional) {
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
        } catch (IOException | IllegalArgumentException e) { // the class may be too new for Spring's reader
            search.bodies.clear();
        }
        return search;
    }

    /** Returns the methods that {@code from} reaches by calls on {@code this}. Such calls bypass the bean's proxy. */
    List<Method> onThis(Method from) {
        return reachedFrom(from, body -> !body.otherReference).stream()
                .flatMap(each -> Stream.ofNullable(methods.get(each)))
                .toList();
    }

    /** Returns the calls that {@code from} makes itself. */
    Stream<Call> by(Method from) {
        return callsOf(signature(from));
    }

    /** Returns the calls of {@code from}, and of the methods and lambdas of this class that it reaches. */
    Stream<Call> behind(Method from) {
        return Stream.concat(by(from), reachedFrom(from, body -> true).stream().flatMap(this::callsOf));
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
            return bodies.containsKey(name + descriptor) ? new MethodVisitor(api) {} : new Body(name + descriptor);
        }
    }

    /** Collects the calls of one method. */
    private final class Body extends MethodVisitor {
        private final String name;
        private final List<Call> calls = new ArrayList<>();
        /** The signatures of the methods of this class that it calls. */
        private final Set<String> called = new LinkedHashSet<>();
        /** Whether it obtains another reference to the bean, such as its proxy from a field. Then the receiver of a call is unknown. */
        private boolean otherReference;

        private boolean hasBranched;

        Body(String name) {
            super(SpringAsmInfo.ASM_VERSION);
            this.name = name;
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String method, String descriptor, boolean isInterface) {
            otherReference |= isBean(Type.getReturnType(descriptor));
            calls.add(new Call(ClassUtils.convertResourcePathToClassName(owner), method, descriptor, !hasBranched));
            if (opcode != Opcodes.INVOKESTATIC && owners.contains(owner)) {
                called.add(method + descriptor);
            }
        }

        /** Collects lambdas and method references. */
        @Override
        public void visitInvokeDynamicInsn(String method, String descriptor, Handle bootstrap, Object... arguments) {
            for (Object argument : arguments) {
                if (argument instanceof Handle handle && handle.getTag() >= Opcodes.H_INVOKEVIRTUAL) {
                    String owner = ClassUtils.convertResourcePathToClassName(handle.getOwner());
                    calls.add(new Call(owner, handle.getName(), handle.getDesc(), false));
                    if (owners.contains(handle.getOwner())) {
                        called.add(handle.getName() + handle.getDesc());
                    }
                }
            }
        }

        @Override
        public void visitJumpInsn(int opcode, Label target) {
            hasBranched = true;
        }

        @Override
        public void visitTableSwitchInsn(int min, int max, Label otherwise, Label... cases) {
            hasBranched = true;
        }

        @Override
        public void visitLookupSwitchInsn(Label otherwise, int[] keys, Label[] cases) {
            hasBranched = true;
        }

        /** Only a jump or an exception reaches the code after a return or a throw. */
        @Override
        public void visitInsn(int opcode) {
            hasBranched |= opcode == Opcodes.ATHROW || (opcode >= Opcodes.IRETURN && opcode <= Opcodes.RETURN);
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
            bodies.put(name, this);
        }

        private boolean isBean(Type type) {
            return type.getSort() == Type.OBJECT && owners.contains(type.getInternalName());
        }
    }
}
