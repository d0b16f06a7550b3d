package dev.highlander.jdbc;

import dev.highlander.lock.JobRecords;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.LockSettings;
import dev.highlander.spi.Access;
import dev.highlander.spi.LockServiceProvider.Context;
import dev.highlander.spi.LockServices;
import java.util.List;
import java.util.function.Function;

/** A program that claims no key, and closes its access after each question. */
record Visitor(LockSettings settings) {
    static Visitor of(String url) {
        return new Visitor(LockSettings.of(url));
    }

    Access open() {
        return LockServices.of(Context.PLAIN).find(settings).visit();
    }

    List<KeyDirectory.Entry> read() throws InterruptedException {
        try (Access access = open()) {
            return access.keys().read();
        }
    }

    List<KeyDirectory.Entry> glance() throws InterruptedException {
        try (Access access = open()) {
            return access.keys().glance();
        }
    }

    <T> T withJobRecords(Function<JobRecords, T> work) throws InterruptedException {
        try (Access access = open()) {
            return access.withJobRecords(work);
        }
    }
}
