/** Auto-configurations for Spring Boot 3.5. They use types that each line of Boot keeps in another package. */
@NullMarked
package dev.highlander.spring.boot3;

import org.jspecify.annotations.NullMarked;
