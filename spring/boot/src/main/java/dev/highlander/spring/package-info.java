/**
 * Singletons of a Spring Boot application: beans that run on one of its instances. Start at {@link
 * dev.highlander.spring.ClusterSingleton}. {@link dev.highlander.spring.HighlanderAutoConfiguration} defines the beans
 * that run them.
 */
@NullMarked
package dev.highlander.spring;

import org.jspecify.annotations.NullMarked;
