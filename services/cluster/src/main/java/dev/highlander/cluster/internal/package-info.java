/** Makes a peer cluster available by URL. Only the service loader may use this package. */
@NullMarked
package dev.highlander.cluster.internal;

import org.jspecify.annotations.NullMarked;
