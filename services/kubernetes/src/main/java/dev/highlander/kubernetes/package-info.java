/**
 * Keys in Leases of Kubernetes. In a pod, {@code Highlander.connect("kubernetes:")} needs no setting, only the rights of
 * {@link dev.highlander.kubernetes.KubernetesSchema}.
 */
@NullMarked
package dev.highlander.kubernetes;

import org.jspecify.annotations.NullMarked;
