/** The client of the API server, and the store on its Leases. Only Highlander's own modules may use this package. */
@NullMarked
package dev.highlander.kubernetes.internal;

import org.jspecify.annotations.NullMarked;
