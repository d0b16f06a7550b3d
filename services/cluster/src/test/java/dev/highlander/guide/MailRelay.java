package dev.highlander.guide;

import dev.highlander.Highlander;

public class MailRelay {
    public static void main(String[] args) throws InterruptedException {
        String url = "cluster://orders?peers=127.0.0.1:7801,127.0.0.1:7802,127.0.0.1:7803&quorum=2&bind=" + args[0];
        try (Highlander highlander = Highlander.connect(url)) {
            highlander.run("mail-relay", term -> relay()).await();
        }
    }

    static void relay() throws InterruptedException {
        while (true) {
            System.out.println("relaying mail");
            Thread.sleep(1000);
        }
    }
}
