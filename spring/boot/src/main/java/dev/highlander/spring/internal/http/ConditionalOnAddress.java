package dev.highlander.spring.internal.http;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.context.annotation.Conditional;

/** Makes a bean only if the instance may have an address. {@link LateAddress} needs an instance method with the name of the bean. */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Conditional(OnAddressCondition.class)
public @interface ConditionalOnAddress {}
