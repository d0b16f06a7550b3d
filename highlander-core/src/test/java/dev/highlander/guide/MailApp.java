package dev.highlander.guide;

import dev.highlander.Highlander;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Supervisor;
import dev.highlander.supervisor.SupervisorSpec;

public class MailApp {
    static void main() throws InterruptedException {
        try (Highlander highlander = Highlander.connect("file:"); // across machines: the URL of a database
                Supervisor app = children(highlander).start()) {
            app.ended().toCompletableFuture().join();
        }
    }

    static SupervisorSpec children(Highlander highlander) {
        SupervisorSpec imports = Supervisor.restForOne(
                ChildSpec.task("fetch", () -> repeat("fetch")), ChildSpec.task("store", () -> repeat("store")));
        return Supervisor.oneForOne(
                        ChildSpec.service("web", Web::new), // on every node
                        highlander.wrap(ChildSpec.task("mail-relay", () -> repeat("relay"))), // on one node
                        highlander.wrap(ChildSpec.tree("imports", imports))) // on one node, both together
                .keepRestarting();
    }

    static void repeat(String step) throws InterruptedException {
        while (true) {
            System.out.println(step);
            Thread.sleep(1000);
        }
    }

    static class Web implements AutoCloseable {
        Web() {
            System.out.println("web is open");
        }

        @Override
        public void close() {
            System.out.println("web is closed");
        }
    }
}
