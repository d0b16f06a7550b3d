/**
 * Singletons of a Spring Boot application: beans that run on one of its instances. {@link
 * dev.highlander.spring.HighlanderAutoConfiguration} makes what the application needs, in these groups:
 *
 * <ul>
 *   <li>where the locks are: {@code LocksFactory}, {@code LockChoice}
 *   <li>which beans are singletons, and when they run: {@code SingletonBeans}, {@code SingletonsLifecycle}
 *   <li>{@code @Scheduled} methods: {@code Schedule…}, {@code CronTicks}
 *   <li>checks of the application's own code: {@code Detours}, {@code Transactions}, {@code DatabaseWaits}
 *   <li>reports: {@link dev.highlander.spring.HighlanderEndpoint}, {@link dev.highlander.spring.LocksHealth}
 * </ul>
 */
@NullMarked
package dev.highlander.spring;

import org.jspecify.annotations.NullMarked;
