/**
 * Opens the locks that the application's properties and data sources ask for. Only Highlander may use this package.
 */
@NullMarked
package dev.highlander.spring.internal.locks;

import org.jspecify.annotations.NullMarked;
