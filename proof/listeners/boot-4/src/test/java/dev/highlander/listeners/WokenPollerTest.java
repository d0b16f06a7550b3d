package dev.highlander.listeners;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.Term;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.listeners.ListenerContract.Instance;
import dev.highlander.spring.ClusterSingleton;
import java.io.File;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.integration.core.MessageSource;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.dsl.PollerSpec;
import org.springframework.integration.dsl.Pollers;
import org.springframework.integration.file.dsl.Files;
import org.springframework.integration.file.filters.FileSystemPersistentAcceptOnceFileListFilter;
import org.springframework.integration.metadata.SimpleMetadataStore;
import org.springframework.integration.transaction.PseudoTransactionManager;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.scheduling.TriggerContext;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.util.ClassUtils;

/** A transactional poll wakes up after a takeover, in the middle of the first of two orders. */
@Tag("thorough")
class WokenPollerTest {
    @TempDir
    File folder;

    private final WakingTime time = new WakingTime();
    private final Instance instance = new Instance(time);
    private final HikariDataSource pool = new HikariDataSource();
    private final JdbcTemplate sql = new JdbcTemplate(pool);
    private final CountDownLatch pollsHaveEnded = new CountDownLatch(1);
    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private PlatformTransactionManager transactions = new DataSourceTransactionManager(pool);
    private Runnable afterCharge = time::wakeLate;

    @BeforeEach
    void createOrders() throws IOException {
        String schema = "shop_" + UUID.randomUUID().toString().replace('-', '_');
        pool.setJdbcUrl(PostgresServer.shared(18).url());
        pool.setMaximumPoolSize(2);
        pool.setSchema(schema);
        sql.execute("create schema " + schema);
        sql.execute("create table orders as select generate_series(1, 2) id; create table charges (id serial)");
        assertThat(new File(folder, "1").createNewFile()).isTrue();
        assertThat(new File(folder, "2").createNewFile()).isTrue();
    }

    @AfterEach
    void close() {
        if (instance.context != null) {
            instance.context.close();
        }
        pool.close();
    }

    @Test
    void a_poll_of_rows_rolls_back() {
        assertThat(chargesOf(rows())).isZero();
        assertThat(sql.queryForList("select id from orders", Integer.class)).containsExactlyInAnyOrder(1, 2);
    }

    @Test
    void a_failure_of_that_poll_reaches_no_error_flow() {
        afterCharge = () -> {
            time.wakeLate();
            throw new IllegalStateException("on purpose");
        };

        assertThat(chargesOf(rows())).isZero();
    }

    @Test
    void a_file_rolls_back_and_is_offered_again_if_its_mark_is_only_in_memory() {
        MessageSource<File> files = Files.inboundAdapter(folder).getObject();

        assertThat(chargesOf(files)).isZero();
        assertThat(List.of(files.receive(), files.receive()))
                .extracting(message -> message.getPayload().getName())
                .containsExactlyInAnyOrder("1", "2");
    }

    @Test
    void a_file_is_finished_if_its_mark_would_survive_the_rollback() {
        SimpleMetadataStore shared = new SimpleMetadataStore() {}; // a subclass may be a shared store
        var files = Files.inboundAdapter(folder).getObject();
        files.setFilter(new FileSystemPersistentAcceptOnceFileListFilter(shared, ""));

        assertThat(chargesOf(files)).isOne();
        assertThat(shared.get(new File(folder, "1").getAbsolutePath())).isNotNull();
    }

    @Test
    void a_file_is_finished_if_its_handler_has_deleted_it() {
        afterCharge = () -> {
            assertThat(new File(folder, "1").delete()).isTrue();
            time.wakeLate();
        };

        assertThat(chargesOf(Files.inboundAdapter(folder).getObject())).isOne();
    }

    @Test
    void a_row_is_finished_if_it_was_taken_in_autocommit() {
        transactions = new PseudoTransactionManager();

        assertThat(chargesOf(rows())).isOne();
    }

    @Test
    void the_item_of_an_unknown_source_is_finished() {
        assertThat(chargesOf(() -> new GenericMessage<>("order"))).isOne();
    }

    @Test
    void a_poll_that_is_never_cut_off_is_finished() {
        assertThat(chargesOf(rows(), "highlander.when-stuck=report")).isOne();
    }

    @Test
    void a_poll_within_its_outage_grace_is_finished() {
        afterCharge = () -> {
            instance.loseKey();
            pollsHaveEnded.countDown();
        };
        poll(rows());

        ListenerContract.soon().until(() -> instance.locks.holds().get(0).isReleased());
        assertThat(sql.queryForList("select id from charges", Integer.class)).contains(1);
    }

    /** A failed removal may have worked nevertheless, so the mark may be that of the next holder by now. */
    @Test
    void a_failed_removal_of_a_mark_is_not_repeated() {
        AtomicInteger removals = new AtomicInteger();
        SimpleMetadataStore unreachable = new SimpleMetadataStore() {
            @Override
            public String remove(String key) {
                removals.incrementAndGet();
                throw new IllegalStateException("on purpose");
            }
        };
        var files = Files.inboundAdapter(folder).getObject();
        files.setFilter(new FileSystemPersistentAcceptOnceFileListFilter(unreachable, ""));
        afterCharge = this::loseKeyInItemsAndWakeLate;

        poll(files);

        ListenerContract.soon()
                .failFast(() -> removals.get() > 1)
                .until(() -> instance.locks.holds().get(0).isReleased() && removals.get() == 1);
    }

    private void loseKeyInItemsAndWakeLate() {
        Term term = instance.singleton().term().orElseThrow();
        try {
            term.forEach(List.of(1, 2), new SimpleAsyncTaskExecutor(), 1, item -> {
                instance.loseKey();
                ListenerContract.soon().until(() -> !term.isHeld());
            });
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        } finally {
            time.wakeLate();
            pollsHaveEnded.countDown();
        }
    }

    /** Spring Integration 7 has moved the adapter to another package. */
    private MessageSource<?> rows() {
        String moved = "org.springframework.integration.jdbc.inbound.JdbcPollingChannelAdapter";
        Class<?> type = ClassUtils.resolveClassName(
                ClassUtils.isPresent(moved, null) ? moved : moved.replace(".inbound", ""), null);
        Object rows = BeanUtils.instantiateClass(
                ClassUtils.getConstructorIfAvailable(type, DataSource.class, String.class),
                pool,
                "select id from orders order by id limit 1");
        new BeanWrapperImpl(rows).setPropertyValue("updateSql", "delete from orders where id in (:id)");
        return (MessageSource<?>) rows;
    }

    /** Also checks that no further poll begins, and that only a charged order reaches the last step. */
    private int chargesOf(MessageSource<?> source, String... properties) {
        poll(source, properties);
        int charges = sql.queryForObject("select count(*) from charges", Integer.class);
        assertThat(sql.queryForObject("select last_value from charges_id_seq", Integer.class))
                .as("attempts")
                .isOne();
        assertThat(instance.handler.handled).hasSize(charges);
        assertThat(errors).isEmpty();
        return charges;
    }

    private void poll(MessageSource<?> source, String... properties) {
        PollerSpec poller = Pollers.trigger(this::once)
                .maxMessagesPerPoll(2)
                .transactional(transactions)
                .errorHandler(errors::add);
        IntegrationFlow flow = IntegrationFlow.from(source, adapter -> adapter.poller(poller))
                .handle((order, headers) -> {
                    sql.update("insert into charges default values");
                    afterCharge.run();
                    return order;
                })
                .handle(order -> instance.handler.handle("1"))
                .get();
        instance.context = new SpringApplicationBuilder(ListenerContract.Application.class, Billing.class)
                .properties("spring.main.banner-mode=off", "highlander.when-stuck=halt")
                .properties(properties)
                .initializers(context -> {
                    context.getBeanFactory().registerSingleton("locks", instance.locksBean);
                    context.getBeanFactory().registerSingleton("plan", new Plan(flow));
                })
                .run();
        instance.grant();
        Handler.pass(pollsHaveEnded);
    }

    private Instant once(TriggerContext polls) {
        if (polls.lastCompletion() == null) {
            return Instant.now();
        }
        pollsHaveEnded.countDown();
        return null;
    }

    record Plan(IntegrationFlow flow) {}

    static class Billing {
        @Bean
        @ClusterSingleton("orders")
        IntegrationFlow orders(Plan plan) {
            return plan.flow();
        }
    }
}
