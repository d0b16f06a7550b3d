package dev.highlander.jdbc.internal.fence;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;

/** Whether a connection of the Postgres driver is in a transaction. */
enum TransactionState {
    IDLE,
    OPEN,
    FAILED;

    /** Only the driver knows of a transaction that JTA or an unwrapped connection has begun or ended. */
    private static final ClassValue<Method> GETTER = new ClassValue<>() {
        @Override
        protected Method computeValue(Class<?> connection) {
            try {
                return connection.getMethod("getTransactionState");
            } catch (NoSuchMethodException e) {
                throw new IllegalStateException("Highlander can't fence transactions with this Postgres driver.", e);
            }
        }
    };

    interface Statements {
        void execute() throws SQLException;
    }

    static TransactionState of(Connection postgres) throws SQLException {
        try {
            return switch (String.valueOf(GETTER.get(postgres.getClass()).invoke(postgres))) {
                case "IDLE" -> IDLE;
                case "FAILED" -> FAILED;
                default -> OPEN;
            };
        } catch (ReflectiveOperationException e) {
            throw new SQLException("The Postgres driver does not tell whether it is in a transaction.", e);
        }
    }

    /** Executes {@code statements} in autocommit mode, unless something has already begun a transaction, such as a hook of the pool. */
    static void withoutBeginning(Connection postgres, Statements statements) throws SQLException {
        boolean switchesMode = of(postgres) == IDLE && !postgres.getAutoCommit();
        if (switchesMode) {
            postgres.setAutoCommit(true);
        }
        try {
            statements.execute();
        } finally {
            if (switchesMode && !postgres.isClosed()) {
                postgres.setAutoCommit(false);
            }
        }
    }
}
