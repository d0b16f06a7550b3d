/** Implement {@link Store}, and extend {@link StoreService}. */
@NullMarked
package dev.highlander.store.spi;

import org.jspecify.annotations.NullMarked;
