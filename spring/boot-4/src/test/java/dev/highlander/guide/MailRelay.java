package dev.highlander.guide;

import dev.highlander.spring.ClusterSingleton;
import org.springframework.stereotype.Component;

@Component
class MailRelay {
    @ClusterSingleton("mail-relay")
    void relay() throws InterruptedException {
        while (true) {
            System.out.println("relaying mail");
            Thread.sleep(1000);
        }
    }
}
