/** Lets tests run the singletons of a Spring Boot application without a lock service. */
@NullMarked
package dev.highlander.spring.test;

import org.jspecify.annotations.NullMarked;
