package dev.highlander.spring.internal.locks;

import dev.highlander.cluster.ClusterBuilder;
import dev.highlander.cluster.ClusterLocks;
import dev.highlander.cluster.ConflictResolver;
import dev.highlander.cluster.Detection;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.spring.HighlanderProperties;
import java.util.Optional;
import org.springframework.beans.factory.BeanFactory;

/** Locks of a peer cluster; apart, so that nothing of them is loaded where they are absent. */
final class ClusterService {
    private ClusterService() {}

    static Locks open(
            String name,
            HighlanderProperties.Cluster settings,
            Optional<Lease> lease,
            Namespace namespace,
            Node node,
            BeanFactory beans) {
        ClusterBuilder builder = ClusterLocks.builder()
                .namespace(namespace)
                .node(node)
                .detection(Detection.valueOf(settings.detection().name()))
                .peers(settings.peers());
        lease.ifPresent(builder::lease);
        String bind = settings.bind();
        if (bind != null && !bind.isBlank()) {
            builder.bind(bind);
        }
        String secret = settings.secret();
        if (secret != null && !secret.isEmpty()) {
            builder.secret(secret);
        }
        if (settings.insecure()) {
            builder.insecure();
        }
        Integer quorum = settings.quorum();
        if (quorum != null) {
            builder.quorum(quorum);
        }
        beans.getBeanProvider(ConflictResolver.class).ifUnique(builder::resolver);
        return builder.join(name);
    }
}
