package dev.highlander.spring.internal.messaging.pollers;

import dev.highlander.spring.internal.messaging.pollers.sources.Sources;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.integration.endpoint.SourcePollingChannelAdapter;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.messaging.Message;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** Tells whether a source offers its item again after a rollback. Uncertain means no, because a lost item is worse than a repeated one. */
final class Redelivery {
    private static final Set<String> SOURCES_OF_ROWS =
            Set.of("jdbc:inbound-channel-adapter", "jpa:inbound-channel-adapter");

    private static final boolean HAS_SPRING_JDBC = ClassUtils.isPresent(
            "org.springframework.jdbc.datasource.ConnectionHolder", Redelivery.class.getClassLoader());

    private Redelivery() {}

    /**
     * Call this on the thread of the poll.
     *
     * @param message null while its source is still being asked
     * @param isPollTransactional if so, the commit comes after the flow has marked a mail or a remote file
     */
    static boolean followsRollback(
            SourcePollingChannelAdapter sender, @Nullable Message<?> message, boolean isPollTransactional) {
        if (!HAS_SPRING_JDBC || !Connections.areInTransaction()) {
            return false;
        }
        return SOURCES_OF_ROWS.contains(String.valueOf(sender.getComponentType()))
                || (message != null
                        && (Sources.isLeftForNextHolder(sender, message)
                                || (!isPollTransactional && Sources.offersUntilMarked(sender))));
    }

    /** Loaded only if the application has Spring JDBC. */
    private static final class Connections {
        /** Spring also binds the connections that the transaction's manager does not control, and a source may mark its row on one. */
        static boolean areInTransaction() {
            List<ConnectionHolder> bound = TransactionSynchronizationManager.getResourceMap().values().stream()
                    .filter(ConnectionHolder.class::isInstance)
                    .map(ConnectionHolder.class::cast)
                    .toList();
            return !bound.isEmpty() && bound.stream().allMatch(Connections::isInTransaction);
        }

        private static boolean isInTransaction(ConnectionHolder holder) {
            try {
                return holder.getConnectionHandle() != null
                        && !holder.getConnection().getAutoCommit();
            } catch (SQLException _) {
                return false;
            }
        }
    }
}
