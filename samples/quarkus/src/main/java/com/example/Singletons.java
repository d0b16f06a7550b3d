package com.example;

import dev.highlander.Highlander;
import dev.highlander.lock.Locks;
import dev.highlander.postgres.PostgresLocks;
import io.quarkus.runtime.ShutdownEvent;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import javax.sql.DataSource;

/** Offers a {@link Highlander} to all beans, and stops their singletons before Quarkus closes the pool. */
// guide
@Singleton
public class Singletons {
    private final Locks locks;

    @Produces
    final Highlander highlander;

    Singletons(DataSource dataSource) {
        locks = PostgresLocks.builder().dataSource(dataSource).connect();
        highlander = Highlander.with(locks).withoutShutdownHook();
    }

    void stop(@Observes ShutdownEvent event) {
        highlander.close();
        locks.close();
    }
}
// end
