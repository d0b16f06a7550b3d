package dev.highlander.spring.internal.messaging.pollers.sources;

import java.io.File;
import java.util.Collection;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Items that a source has taken and not yet sent.
 *
 * @param items the source's own queue
 * @param place says where an operator finds the items
 * @param unwrap returns an item as its filters know it, and as the log shows it
 * @param filters null if the items can't be given back
 */
record Fetch(
        Collection<Object> items,
        String place,
        UnaryOperator<Object> unwrap,
        @Nullable FileFilters filters) {
    boolean mayBlock() {
        return filters != null && filters.mayBlock();
    }

    /** Another holder may have handled and removed a file that this instance has kept. */
    boolean isStillThere(Object item) {
        return !(unwrap.apply(item) instanceof File file) || file.exists();
    }

    void giveBackWhile(BooleanSupplier hasTime) {
        while (filters != null && hasTime.getAsBoolean() && !items.isEmpty()) {
            // The iterator of a priority queue would copy all items.
            Object item = items instanceof Queue<Object> queue
                    ? queue.element()
                    : items.iterator().next();
            if (!filters.forget(unwrap.apply(item))) {
                return;
            }
            items.remove(item);
        }
    }
}
