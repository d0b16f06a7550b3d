/**
 * The client of the API server, and the store on its Leases. Only Highlander's own modules may use this package.
 *
 * <p>The record protocol in {@code services/store} decides who holds a key, and calls {@code LeaseStore} on its own
 * threads. For a write, {@code Leases} translates the record into a Lease, and {@code ApiClient} sends it and waits for
 * the answer. If the request fails, {@code Problems} explains why.
 *
 * <p>{@code KubernetesLabel} sets and removes the label of a pod. No lock depends on it.
 */
@NullMarked
package dev.highlander.kubernetes.internal;

import org.jspecify.annotations.NullMarked;
