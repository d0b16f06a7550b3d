/** Implement {@link Store}, and extend {@link StoreService}. This package is not stable yet: a minor version may change it. */
@NullMarked
package dev.highlander.store.spi;

import org.jspecify.annotations.NullMarked;
