package dev.highlander;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Command;
import dev.highlander.supervisor.Shutdown;
import dev.highlander.supervisor.Supervisor;
import dev.highlander.supervisor.SupervisorSpec;
import dev.highlander.time.Time;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** An exception for a missing argument names the argument. {@code Cannot invoke "String.strip()"} would help nobody. */
class NullArgumentsTest {
    @Test
    void a_missing_argument_is_named() throws IllegalAccessException {
        List<String> wrong = new ArrayList<>();
        for (Object entry : List.of(
                Key.class,
                Lease.class,
                Namespace.class,
                Node.class,
                Command.class,
                Shutdown.class,
                SupervisorSpec.class,
                Supervisor.oneForOne(),
                LocalLocks.class,
                LocalLocks.builder(),
                Highlander.class,
                Highlander.with(new ScriptedLocks(Time.system())),
                ChildSpec.class,
                ChildSpec.task("child", () -> {}))) {
            Class<?> type = entry instanceof Class<?> named ? named : entry.getClass();
            for (Method method : methods(type, entry == type)) {
                String answer = answer(method, entry == type ? null : entry);
                if (!answer.matches("[a-zA-Z ]+|The URL of the lock service is null.*")) {
                    wrong.add(type.getSimpleName() + "." + method.getName() + ": " + answer);
                }
            }
        }
        assertThat(wrong).isEmpty();
    }

    private static List<Method> methods(Class<?> type, boolean isStatic) {
        return Stream.of(type.getMethods())
                .filter(method ->
                        method.getDeclaringClass() == type && !method.getName().equals("equals"))
                .filter(method -> Modifier.isStatic(method.getModifiers()) == isStatic)
                .filter(method -> method.getParameterCount() == 1
                        && !method.getParameterTypes()[0].isPrimitive()
                        && !method.isVarArgs())
                .toList();
    }

    /** The message of the exception for null, which is the name of the parameter. */
    private static String answer(Method method, Object target) throws IllegalAccessException {
        try {
            return "accepted, with " + method.invoke(target, (Object) null) + ".";
        } catch (InvocationTargetException e) {
            return String.valueOf(e.getCause().getMessage());
        }
    }
}
