package dev.highlander.spring.internal.locks;

import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Explains why a variable of the {@code highlander} command, such as {@code HIGHLANDER_POSTGRES}, fails in an application.
 * Spring reads the variable as a value for a whole group of properties. Runs before Boot's own analyzer, which only reports a
 * missing converter.
 */
@Order(Ordered.HIGHEST_PRECEDENCE)
class CommandsVariableAnalyzer extends AbstractFailureAnalyzer<BindException> {
    private static final Map<String, String> INSTEAD = Map.of(
            "highlander.postgres", "highlander.postgres.url",
            "highlander.cluster", "highlander.locks=cluster and highlander.cluster.name",
            "highlander.local", "highlander.locks=local");

    @Override
    protected @Nullable FailureAnalysis analyze(Throwable rootFailure, BindException cause) {
        String name = cause.getName().toString();
        if (name.equals("highlander.locks") && isUrl(cause.getProperty())) {
            return new FailureAnalysis(
                    "highlander.locks has a URL, but takes only a kind of lock service. The variable HIGHLANDER_LOCKS of the"
                            + " highlander command may have set it.",
                    "Put the URL into highlander.url, or into the variable HIGHLANDER_URL. Leave HIGHLANDER_LOCKS out of this"
                            + " application's environment.",
                    cause);
        }
        String instead = INSTEAD.get(name);
        if (instead == null) {
            return null;
        }
        String variable = name.toUpperCase(Locale.ROOT).replace('.', '_');
        return new FailureAnalysis(
                name + " is a group of settings, and can't have a value. The variable " + variable
                        + " gives it one, and is meant for the highlander command.",
                "Leave " + variable + " out of this application's environment, and set " + instead
                        + " if you meant to configure the application.",
                cause);
    }

    /** Whether the value may be a URL. Boot's own analyzer would print the URL with its password. */
    private static boolean isUrl(@Nullable ConfigurationProperty property) {
        return property != null && !property.getValue().toString().matches("[\\w -]*");
    }
}
