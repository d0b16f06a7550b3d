package dev.highlander.spring;

import dev.highlander.Highlander;

/**
 * Changes the application's {@link Highlander} before it starts anything. The starter applies all beans of this type, in order.
 */
@FunctionalInterface
public interface HighlanderCustomizer {
    /** Returns the Highlander to use instead, such as {@code highlander.restartInPlace(5, Duration.ofMinutes(1))}. */
    Highlander customize(Highlander highlander);
}
