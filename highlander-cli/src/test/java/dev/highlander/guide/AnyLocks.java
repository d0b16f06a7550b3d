package dev.highlander.guide;

import dev.highlander.Highlander;

public class AnyLocks {
    /** The argument is a URL from the table below. */
    public static void main(String[] args) throws InterruptedException {
        try (Highlander highlander = Highlander.connect(args[0])) {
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
