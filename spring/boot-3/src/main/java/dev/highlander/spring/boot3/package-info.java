/** Auto-configurations for Spring Boot 3. They use types whose packages differ between Boot 3 and Boot 4. */
@NullMarked
package dev.highlander.spring.boot3;

import org.jspecify.annotations.NullMarked;
