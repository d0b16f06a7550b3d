package dev.highlander.spring.internal.messaging.receiver;

import dev.highlander.spring.internal.LibraryName;
import java.util.stream.Stream;

/** Tells from its stack what a library's thread does. Advice would tell more, but needs a proxy that the application can see. */
public final class Stacks {
    private Stacks() {}

    public static boolean isIn(Thread thread, LibraryName... methods) {
        return isIn(thread.getStackTrace(), methods);
    }

    public static boolean isIn(StackTraceElement[] stack, LibraryName... methods) {
        return Stream.of(methods).anyMatch(method -> Stream.of(stack).anyMatch(method::matches));
    }
}
