package dev.highlander.spring;

import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Reads the property of a {@link ConditionalOnSwitch} by the same rules as {@link HighlanderProperties}. */
final class OnSwitchCondition extends SpringBootCondition {
    @Override
    public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
        String property =
                metadata.getAnnotations().get(ConditionalOnSwitch.class).getString("value");
        boolean on = isOn(context.getEnvironment(), property);
        return new ConditionOutcome(on, property + " is " + on);
    }

    static boolean isOn(Environment environment, String property) {
        return Binder.get(environment).bind(property, Boolean.class).orElseGet(() -> true);
    }

    /** Warns if a switch no longer has the value with which its condition was evaluated. */
    static void warnIfChanged(Environment environment, String property, boolean evaluated) {
        if (isOn(environment, property) != evaluated) {
            System.getLogger("dev.highlander.spring")
                    .log(
                            System.Logger.Level.WARNING,
                            "{0}={1} does not take effect, because it was {2} when Spring chose the beans. If the application is built"
                                    + " ahead of time (AOT), build it with {0}={1}.",
                            property,
                            !evaluated,
                            evaluated);
        }
    }
}
