package dev.highlander.guide;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.cluster.ClusterLocks;
import dev.highlander.supervisor.ChildSpec;

public class MailRelay {
    public static void main(String[] args) {
        try (ClusterLocks locks = join(args[0]);
                Singleton relay = Highlander.with(locks).start(ChildSpec.task("mail-relay", MailRelay::relay))) {
            relay.closed().toCompletableFuture().join();
        }
    }

    static ClusterLocks join(String address) {
        return ClusterLocks.builder()
                .bind(address)
                .peers("127.0.0.1:7801", "127.0.0.1:7802", "127.0.0.1:7803")
                .quorum(2)
                .join("orders");
    }

    static void relay() throws InterruptedException {
        while (true) {
            System.out.println("relaying mail");
            Thread.sleep(1000);
        }
    }
}
