package com.example;

import dev.highlander.jdbc.datasource.TermDataSource;
import io.quarkus.scheduler.Scheduled;
import io.quarkus.scheduler.ScheduledExecution;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.transaction.Transactional;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Timestamp;
import javax.sql.DataSource;

/** Stands for your own job, and notes its ticks in the table {@code reports}. */
@ApplicationScoped
public class Report {
    @Inject
    DataSource dataSource;

    @Scheduled(identity = "report", cron = "${report.cron}", timeZone = "UTC", skipExecutionIf = OnOneNode.class)
    @Transactional
    void write(ScheduledExecution execution) throws SQLException {
        // A run can keep its key through a failover. The tie then ends a statement that still waits for the old server.
        try (Connection connection = TermDataSource.tie(dataSource.getConnection())) {
            try (Statement table = connection.createStatement()) {
                table.execute("create table if not exists reports (tick timestamptz, process bigint)");
            }
            try (PreparedStatement insert = connection.prepareStatement("insert into reports values (?, ?)")) {
                insert.setTimestamp(1, Timestamp.from(execution.getScheduledFireTime()));
                insert.setLong(2, ProcessHandle.current().pid());
                insert.execute();
            }
        }
    }
}
