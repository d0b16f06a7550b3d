package dev.highlander.spring.internal.messaging;

import java.util.stream.Stream;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/** Makes stacks for tests. */
public final class Frames {
    private Frames() {}

    /** The innermost frame comes first. */
    public static StackTraceElement[] stack(String... methods) {
        return Stream.of(methods)
                .map(each ->
                        new StackTraceElement(ClassUtils.getPackageName(each), StringUtils.unqualify(each), null, 0))
                .toArray(StackTraceElement[]::new);
    }
}
