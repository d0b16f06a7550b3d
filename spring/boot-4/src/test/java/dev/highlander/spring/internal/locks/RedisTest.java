package dev.highlander.spring.internal.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.embedded.Ports;
import dev.highlander.embedded.RedisServer;
import dev.highlander.embedded.ServerCertificate;
import dev.highlander.jdbc.JdbcLocks;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Locks;
import dev.highlander.redis.RedisLocks;
import dev.highlander.spi.LockServiceProvider.Context;
import dev.highlander.spi.LockServices;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.LocksHealth;
import dev.highlander.spring.Ran;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

class RedisTest {
    private final Ran ran = new Ran();
    private final ApplicationContextRunner application =
            Fakes.plain().withBean(Ran.class, () -> ran).withUserConfiguration(OtherDatabaseTest.Relay.class);

    private static LockSettings settings(String... properties) {
        Map<String, String> all = new HashMap<>();
        for (String property : properties) {
            all.put("spring.data.redis." + property.split("=", 2)[0], property.split("=", 2)[1]);
        }
        return new ApplicationRedis(new Binder(new MapConfigurationPropertySource(all)))
                .settings(LockSettings.of("redis:"));
    }

    @Test
    void the_jar_does_not_change_the_lock_service_of_an_application_with_redis(@TempDir Path directory) {
        assertThat(LockServices.of(Context.PLAIN).named("redis")).isPresent();

        application
                .withPropertyValues("spring.data.redis.host=127.0.0.1", "spring.data.redis.port=" + Ports.take())
                .withBean(
                        DataSource.class, () -> new DriverManagerDataSource("jdbc:h2:file:" + directory.resolve("app")))
                .run(context -> assertThat(context.getBean(Locks.class)).isInstanceOf(JdbcLocks.class));
    }

    @Test
    void the_applications_url_comes_before_its_host_log_in_and_database() {
        LockSettings parts = settings("host=::1", "database=2", "username=app", "password=p@?", "ssl.enabled=true");
        LockSettings url = settings("url=rediss://app:p%40@cache:7000/3", "host=other", "password=x", "database=2");

        assertThat(parts.url()).isEqualTo("rediss://[::1]:6379/2");
        assertThat(parts.values()).isEqualTo(Map.of("user", "app", "password", "p@?"));
        assertThat(url.url()).isEqualTo("rediss://app:p%40@cache:7000/3");
        assertThat(url.values()).isEmpty();
    }

    @Test
    void the_applications_sentinels_come_before_its_host() {
        LockSettings settings = settings(
                "host=other",
                "password=one",
                "sentinel.master=main",
                "sentinel.nodes=a:1, b:2",
                "sentinel.username=watch",
                "sentinel.password=two");

        assertThat(settings.url()).isEqualTo("redis-sentinel://a:1,b:2/0");
        assertThat(settings.values())
                .isEqualTo(Map.of(
                        "password", "one", "master", "main", "sentinel-user", "watch", "sentinel-password", "two"));
    }

    @Test
    void a_cluster_a_wrong_url_and_boots_default_host_are_refused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> settings("host=a", "cluster.nodes[0]=a:1"))
                .withMessageContaining("cluster.nodes is set");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> settings("url=redis://:hunter 2@cache"))
                .withMessageNotContaining("hunter")
                .withNoCause();
        application
                .withPropertyValues("highlander.locks=redis")
                .run(context ->
                        assertThat(context).getFailure().hasStackTraceContaining("None of spring.data.redis.host"));
    }

    @Test
    @Tag("thorough")
    void locks_connect_by_a_url_or_by_the_applications_settings_with_its_ssl_bundle(@TempDir Path folder)
            throws Exception {
        assumeTrue(RedisServer.isInstalled(), RedisServer.missing());
        ServerCertificate certificate = ServerCertificate.of(folder, "ip:127.0.0.1");
        Path ca = Files.writeString(folder.resolve("ca.pem"), certificate.certificate());
        Path key = Files.writeString(folder.resolve("key.pem"), certificate.key());
        int port = Ports.take();
        try (RedisServer server = RedisServer.start(
                "user default reset on >p@ss " + RedisLocks.rights(),
                "tls-port " + port,
                "tls-cert-file " + ca,
                "tls-key-file " + key,
                "tls-ca-cert-file " + ca)) {
            assertConnects(server, "db1", "highlander.url=redis://:p%40ss@127.0.0.1:" + server.port() + "/1");
            assertConnects(
                    server,
                    "db2",
                    "highlander.locks=redis",
                    "spring.data.redis.host=127.0.0.1",
                    "spring.data.redis.port=" + port,
                    "spring.data.redis.password=p@ss",
                    "spring.data.redis.database=2",
                    "spring.data.redis.ssl.bundle=cache",
                    "spring.ssl.bundle.pem.cache.truststore.certificate=file:" + ca,
                    "spring.ssl.bundle.pem.cache.keystore.certificate=file:" + ca,
                    "spring.ssl.bundle.pem.cache.keystore.private-key=file:" + key);
        }
    }

    @Test
    @Tag("thorough")
    void without_servers_a_replica_fails_the_start_or_else_the_health() {
        assumeTrue(RedisServer.isInstalled(), RedisServer.missing());
        try (RedisServer primary = RedisServer.start()) {
            ApplicationContextRunner unstated = application.withPropertyValues(
                    "highlander.url=redis://127.0.0.1:" + primary.port(), "highlander.lease=60s");
            unstated.run(context -> assertThat(context).hasNotFailed());

            try (RedisServer replica = RedisServer.start("replicaof 127.0.0.1 " + primary.port())) {
                await().atMost(Duration.ofSeconds(90))
                        .until(() -> primary.info("slave0").contains(replica.port() + ",state=online"));
                unstated.run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("highlander.redis.servers")
                        .hasStackTraceContaining("servers=2"));

                primary.command("ACL", "SETUSER", "default", "-eval", "-evalsha");
                unstated.run(context -> {
                    primary.command("ACL", "SETUSER", "default", "+eval", "+evalsha");
                    LocksHealth health = context.getBean(LocksHealth.class);

                    await().atMost(Duration.ofSeconds(90))
                            .until(() -> health.report().toString().contains("SERVERS_MISSING"));
                    assertThat(health.report().up()).isFalse();
                });
            }
        }
    }

    private void assertConnects(RedisServer server, String database, String... properties) {
        application
                .withConfiguration(AutoConfigurations.of(SslAutoConfiguration.class))
                .withPropertyValues("highlander.redis.servers=1", "highlander.when-stuck=report")
                .withPropertyValues(properties)
                .run(context -> {
                    Locks locks = context.getBean(Locks.class);
                    await().atMost(Duration.ofSeconds(90))
                            .until(() -> locks.condition().isReached());
                    assertThat(locks.guarantee().neverTwo()).isTrue();
                    assertThat(server.info(database)).startsWith("keys=");
                });
    }
}
