package dev.highlander.postgres;

import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;

@Tag("slow")
final class Postgres18LedgerContractTest extends PostgresContract {
    private static final Set<Namespace> OPEN = new HashSet<>();

    Postgres18LedgerContractTest() {
        super(18);
    }

    @Override
    PostgresLocks.Builder with(PostgresLocks.Builder builder) {
        return builder.ledger();
    }

    @Override
    protected Locks open(String node, Namespace namespace) {
        synchronized (OPEN) {
            if (OPEN.add(namespace) && server().isRunning()) {
                openLedger(namespace);
            }
        }
        return super.open(node, namespace);
    }

    /** Spares each test the first settle. */
    private void openLedger(Namespace namespace) {
        try (Connection admin = server().connect("postgres");
                Statement statement = admin.createStatement()) {
            statement.execute(OwnDatabase.sqlOfOpenLedger(namespace, List.of()));
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    protected Set<Ability> expectedAbilities() {
        return EnumSet.allOf(Ability.class);
    }
}
