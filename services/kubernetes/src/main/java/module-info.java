/** Leases of Kubernetes as a lock service, and a label on the pod that runs a child. */
@org.jspecify.annotations.NullMarked
module dev.highlander.kubernetes {
    requires transitive dev.highlander.core;
    requires dev.highlander.store;
    requires java.net.http;
    requires tools.jackson.core;
    requires static transitive org.jspecify;

    exports dev.highlander.kubernetes;

    provides dev.highlander.spi.LockServiceProvider with
            dev.highlander.kubernetes.internal.KubernetesProvider;
    provides dev.highlander.spi.PodLabel.Provider with
            dev.highlander.kubernetes.internal.LabelProvider;
}
