package org.springframework.samples.petclinic;

import dev.highlander.spring.ClusterSingleton;
import java.util.concurrent.CountDownLatch;

/** In the package of Spring's best-known sample, whose name begins like those of Spring itself. */
public class VisitReminder {
    @ClusterSingleton("jobs")
    void loop() throws InterruptedException {
        new CountDownLatch(1).await();
    }
}
