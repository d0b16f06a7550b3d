/** Auto-configurations for Spring Boot 4. They use types that each line of Boot keeps in another package. */
@NullMarked
package dev.highlander.spring.boot4;

import org.jspecify.annotations.NullMarked;
