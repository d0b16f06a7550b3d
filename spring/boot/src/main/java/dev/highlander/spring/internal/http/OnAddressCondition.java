package dev.highlander.spring.internal.http;

import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Matches if the instance may have an address. A bean of a library's type needs this condition, because it competes with the
 * application's own bean of that type, even if it does nothing.
 */
public final class OnAddressCondition extends SpringBootCondition {
    @Override
    public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
        Environment environment = context.getEnvironment();
        if (environment.getProperty("spring.aot.processing", Boolean.class, false)) {
            return ConditionOutcome.match("highlander.address may be set after this build ahead of time");
        }
        return environment.containsProperty("highlander.address")
                ? ConditionOutcome.match("highlander.address is set")
                : ConditionOutcome.noMatch("highlander.address is not set");
    }
}
