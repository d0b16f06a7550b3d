/**
 * Code behind the public types of the Spring Boot starter. Applications must not use this package or those below it:
 * they may change in any release.
 */
@NullMarked
package dev.highlander.spring.internal;

import org.jspecify.annotations.NullMarked;
