package dev.highlander.spring;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.context.annotation.Conditional;

/**
 * Matches unless a property is false. Accepts every spelling of a boolean property, such as {@code 0} or {@code off}. {@code
 * @ConditionalOnProperty} would read those two as on.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Conditional(OnSwitchCondition.class)
public @interface ConditionalOnSwitch {
    /** The name of the property. */
    String value();
}
