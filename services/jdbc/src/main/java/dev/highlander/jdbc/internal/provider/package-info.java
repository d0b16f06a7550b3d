/** Makes tables available by URL. Only the service loader may use this package. */
@NullMarked
package dev.highlander.jdbc.internal.provider;

import org.jspecify.annotations.NullMarked;
