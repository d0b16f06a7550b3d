package dev.highlander.listeners;

import static dev.highlander.listeners.ListenerContract.soon;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.Highlander;
import dev.highlander.Term;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.spring.ClusterSingleton;
import jakarta.mail.Flags;
import jakarta.mail.search.FlagTerm;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.dsl.Pollers;
import org.springframework.integration.jdbc.inbound.JdbcPollingChannelAdapter;
import org.springframework.integration.mail.dsl.Mail;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.support.TransactionTemplate;

/** The fence of an application that has no setting for it, on the pool that Boot has made. */
@Tag("thorough")
class FenceInBootTest extends FenceFixture {
    @EnableAutoConfiguration
    static class Application {}

    @Test
    void a_new_term_frees_the_rows_of_a_started_pool() throws Exception {
        Connection left = old.begin(tied(url), BILL);
        ConfigurableApplicationContext application = start(url, List.of());
        application.getBean(DataSource.class).getConnection().close();

        termOf(application);

        soon().until(() -> !left.isValid(60));
    }

    @Test
    void healthy_work_needs_no_further_round_trip() throws Exception {
        SilentProxy wire = wire();
        ConfigurableApplicationContext application = start(through(wire), List.of());
        DataSource bean = application.getBean(DataSource.class);

        assertThat(extraRoundTrips(wire, bean, bean, termOf(application))).containsOnly(0L);
    }

    /** The job begins while the pool has only its first connection, which is also the one that requests prefer. */
    @Test
    void a_job_and_requests_do_not_take_turns_on_one_connection_while_the_pool_has_others() throws Exception {
        ConfigurableApplicationContext application = start(
                url,
                List.of(),
                "spring.datasource.hikari.maximum-pool-size=3",
                "spring.datasource.hikari.minimum-idle=1");
        DataSource bean = application.getBean(DataSource.class);
        Callable<String> session = () -> new JdbcTemplate(bean).queryForObject("select pg_backend_pid()", String.class);
        Term term = termOf(application);
        String shared = inTerm(term, session);
        inBackground(() -> {
                    try (Connection _ = bean.getConnection();
                            Connection _ = bean.getConnection()) {
                        return true;
                    }
                })
                .get(2, TimeUnit.MINUTES);

        String own = inTerm(term, session);

        assertThat(own).isNotEqualTo(shared);
        assertThat(inBackground(session).get(2, TimeUnit.MINUTES)).isEqualTo(shared);
        assertThat(inTerm(term, session)).isEqualTo(own);
        assertThat(inBackground(() -> inTerm(term, session)).get(2, TimeUnit.MINUTES))
                .isEqualTo(own);
    }

    @Test
    void a_successor_spares_a_marked_session_in_the_pool_and_the_request_that_takes_it() throws Exception {
        ConfigurableApplicationContext application = start(url, List.of());
        DataSource bean = application.getBean(DataSource.class);
        String session = inTerm(
                termOf(application),
                () -> new JdbcTemplate(bean).queryForObject(BILL + " returning pg_backend_pid()", String.class));

        successor().begin(tied(url), BILL).commit();
        Connection request = transaction(bean, "select 1");
        successor().begin(tied(url), BILL).commit();

        assertThat(ask(request, "select pg_backend_pid()")).isEqualTo(session);
    }

    /** Each of these leaves a transaction on an idle session. The test takes the place of the pool's timer for the keep-alive. */
    @ParameterizedTest
    @ValueSource(strings = {"connection-test-query=select 1", "schema=public", "pool-name=plain"})
    void a_successor_spares_an_idle_session_of_a_pool_without_auto_commit(String setting) throws Exception {
        ConfigurableApplicationContext application = start(
                url, List.of(), "spring.datasource.hikari.auto-commit=false", "spring.datasource.hikari." + setting);
        Connection idle = inTerm(termOf(application), () -> {
            try (Connection connection = transaction(application.getBean(DataSource.class), BILL)) {
                connection.commit();
                if (setting.startsWith("schema")) {
                    connection.setSchema("pg_catalog");
                    connection.commit();
                } else if (setting.startsWith("pool-name")) {
                    connection.getSchema();
                }
                return connection.unwrap(Connection.class);
            }
        });
        if (setting.startsWith("connection-test-query")) {
            ask(idle, "select 1");
        }

        successor().begin(tied(url), BILL).commit();

        assertThat(idle.isValid(60)).isTrue();
    }

    @Test
    void a_successor_ends_a_transaction_that_has_only_the_marks_of_its_session() throws Exception {
        ConfigurableApplicationContext application = start(url, List.of());
        Connection left = inTerm(termOf(application), () -> transaction(application.getBean(DataSource.class), BILL));

        successor().begin(tied(url), BILL).commit();

        assertThat(left.isValid(60)).isFalse();
    }

    @Test
    void false_switches_the_marks_off() throws Exception {
        ConfigurableApplicationContext application = start(url, List.of(), "highlander.fence-transactions=false");

        Connection own = inTerm(termOf(application), () -> transaction(application.getBean(DataSource.class)));

        assertThat(ask(own, "select count(*) from pg_locks where locktype = 'advisory' and pid = pg_backend_pid()"))
                .isEqualTo("0");
    }

    /** Spring would close that connection if the handler got a proxy of it. */
    @Test
    void a_handler_leaves_a_connection_open_that_all_threads_share() throws Exception {
        ConfigurableApplicationContext application = withLocks(Application.class)
                .initializers((GenericApplicationContext context) ->
                        context.registerBean(DataSource.class, () -> new SingleConnectionDataSource(url, false)))
                .run();
        opened.push(application);
        application.getBean(SingleConnectionDataSource.class).resetConnection(); // Boot has closed the first one
        JdbcTemplate database = application.getBean(JdbcTemplate.class);

        old.asHandler(() -> database.update(BILL));
        database.update(BILL);

        assertThat(bills()).isEqualTo(2);
    }

    /**
     * A supplier may have taken its item from a mailbox, and a poll without a transaction may have marked its row for good. A transactional
     * poll of a mailbox commits after its flow has marked the mail.
     */
    @ParameterizedTest
    @CsvSource({
        "rows, true, true",
        "rows, false, false",
        "supplier, true, false",
        "mail, false, true",
        "mail, true, false"
    })
    void a_poll_is_fenced_only_if_its_source_offers_the_item_again(
            String source, boolean isTransactional, boolean isFenced) throws Exception {
        String from = source.equals("mail") ? newMailbox() : source;
        Polls polls = start(url, List.of(Polls.class), "source=" + from, "transactional=" + isTransactional)
                .getBean(Polls.class);
        awaitWait("PgSleep");
        String locks = "select count(*) from pg_locks join pg_stat_activity using (pid)"
                + " where locktype = 'advisory' and datname = current_database() and wait_event = 'PgSleep'";
        assertThat(judge.queryForObject(locks, Integer.class))
                .as("the link, and the marks")
                .isEqualTo(isFenced ? 4 : 1);

        successor().begin(tied(url), "select 1").commit();
        cancelSleep();

        assertThat(polls.failure.get(2, TimeUnit.MINUTES)).contains(isFenced ? "57P01" : "57014");
    }

    private String newMailbox() {
        MailServer mails = new MailServer();
        opened.push(mails);
        return mails.mailbox(List.of("order"));
    }

    static class Polls {
        final CompletableFuture<String> failure = new CompletableFuture<>();

        @Bean
        @ClusterSingleton("billing")
        IntegrationFlow billing(
                DataSource pool,
                @Value("${source}") String source,
                @Value("${transactional}") boolean isTransactional) {
            var poller = Pollers.fixedDelay(Duration.ofHours(1));
            if (isTransactional) {
                poller.transactional(new DataSourceTransactionManager(pool));
            }
            var flow = switch (source) {
                case "rows" ->
                    IntegrationFlow.from(
                            new JdbcPollingChannelAdapter(pool, "select 1"), adapter -> adapter.poller(poller));
                case "supplier" -> IntegrationFlow.fromSupplier(() -> "order", adapter -> adapter.poller(poller));
                default ->
                    IntegrationFlow.from(
                            Mail.imapInboundAdapter(source)
                                    .searchTermStrategy((_, _) -> new FlagTerm(new Flags(Flags.Flag.SEEN), false))
                                    .shouldMarkMessagesAsRead(false)
                                    .maxFetchSize(1),
                            adapter -> adapter.poller(poller));
            };
            return flow.handle(order -> new TransactionTemplate(new DataSourceTransactionManager(pool))
                            .executeWithoutResult(any -> sleep(DataSourceUtils.getConnection(pool))))
                    .get();
        }

        private void sleep(Connection connection) {
            try {
                connection.createStatement().execute(BILL + " where pg_sleep(600) is not null");
            } catch (SQLException e) {
                failure.complete(e.getSQLState());
            }
        }
    }

    private ConfigurableApplicationContext start(String at, List<Class<?>> beans, String... properties) {
        ConfigurableApplicationContext started = withLocks(Application.class)
                .sources(beans.toArray(Class<?>[]::new))
                .properties("spring.datasource.url=" + at, "spring.datasource.hikari.maximum-pool-size=1")
                .properties("highlander.when-stuck=" + (beans.isEmpty() ? "report" : "halt"))
                .properties(properties)
                .run();
        opened.push(started);
        assertThat(started.getBean(DataSource.class)).isInstanceOf(HikariDataSource.class);
        return started;
    }

    /** Returns when the term's pass is over, because that would take the marks off the only connection. */
    private Term termOf(ConfigurableApplicationContext application) {
        CompletableFuture<Term> begun = new CompletableFuture<>();
        opened.push(application.getBean(Highlander.class).run("billing", term -> {
            begun.complete(term);
            new CountDownLatch(1).await();
        }));
        Term term = begun.orTimeout(2, TimeUnit.MINUTES).join();
        awaitAllPasses();
        return term;
    }
}
