package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An unset variable gives a program a null argument. The exception must name that argument. */
class MissingArgumentsTest {
    @Test
    void a_missing_url_leads_to_the_variable_that_it_comes_from() {
        assertThatThrownBy(() -> PostgresLocks.connect(System.getenv("NO_SUCH_VARIABLE")))
                .isInstanceOf(NullPointerException.class)
                .hasMessageContainingAll("database URL is null", "DATABASE_URL", "set that variable");
    }

    @Test
    void every_setting_names_itself() throws IllegalAccessException {
        List<String> wrong = new ArrayList<>();
        for (Method method : PostgresLocks.Builder.class.getDeclaredMethods()) {
            if (Modifier.isPublic(method.getModifiers())
                    && method.getParameterCount() == 1
                    && !method.getParameterTypes()[0].isPrimitive()) {
                try {
                    wrong.add(method + " accepts " + method.invoke(PostgresLocks.builder(), (Object) null));
                } catch (InvocationTargetException e) {
                    String message = String.valueOf(e.getCause().getMessage());
                    if (message.startsWith("Cannot invoke") || message.equals("null")) {
                        wrong.add(method + ": " + message);
                    }
                }
            }
        }
        assertThat(wrong).isEmpty();
    }
}
