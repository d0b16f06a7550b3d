package dev.highlander.guide;

import dev.highlander.Highlander;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Supervisor;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.SynchronousQueue;

public class ImportTree {
    public static void main(String[] args) throws InterruptedException {
        try (Highlander highlander = Highlander.connect(System.getenv("DATABASE_URL"))) {
            highlander.start(imports()).await();
        }
    }

    /** Two tasks under one key, so they always run on the same node. */
    static ChildSpec imports() {
        BlockingQueue<String> files = new SynchronousQueue<>();
        return ChildSpec.tree(
                "imports",
                Supervisor.oneForAll(
                        ChildSpec.task("store", () -> {
                            while (true) {
                                System.out.println("storing " + files.take());
                            }
                        }),
                        ChildSpec.task("fetch", () -> {
                            for (int i = 1; true; i++) {
                                files.put("file " + i);
                                Thread.sleep(1000);
                            }
                        })));
    }
}
