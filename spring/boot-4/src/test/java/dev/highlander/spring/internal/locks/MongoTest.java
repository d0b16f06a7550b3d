package dev.highlander.spring.internal.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.mongodb.ConnectionString;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import dev.highlander.embedded.MongoServer;
import dev.highlander.embedded.Ports;
import dev.highlander.embedded.ServerCertificate;
import dev.highlander.jdbc.JdbcLocks;
import dev.highlander.lock.Locks;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.Ran;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

@Tag("slow")
class MongoTest {
    private static final boolean IS_BOOT_3 = SpringBootVersion.getVersion().startsWith("3.");
    private static final String PREFIX = IS_BOOT_3 ? "spring.data.mongodb." : "spring.mongodb.";
    private static final String ADDRESS = "127.0.0.1:" + Ports.take();

    /** Its own client keeps Boot from connecting one to the default port. */
    private final ApplicationContextRunner application = Fakes.complete(
                    "MongoAutoConfiguration", "SslAutoConfiguration")
            .withBean(MongoClient.class, () -> MongoClients.create("mongodb://" + ADDRESS))
            .withBean(Ran.class, Ran::new)
            .withUserConfiguration(OtherDatabaseTest.Relay.class)
            .withPropertyValues("highlander.when-stuck=report");

    private final ApplicationContextRunner chosen = application.withPropertyValues("highlander.locks=mongodb");

    @Test
    void the_jar_does_not_change_the_lock_service_of_an_application_with_mongodb(@TempDir Path directory) {
        application
                .withPropertyValues(PREFIX + "uri=mongodb://" + ADDRESS + "/shop")
                .withBean(
                        DataSource.class, () -> new DriverManagerDataSource("jdbc:h2:file:" + directory.resolve("app")))
                .run(context -> assertThat(context.getBean(Locks.class)).isInstanceOf(JdbcLocks.class));
    }

    @Test
    void boots_default_host_is_refused() {
        chosen.run(context -> assertThat(context).getFailure().hasStackTraceContaining(PREFIX + "uri"));
    }

    @Test
    void the_property_for_the_database_comes_before_the_url() {
        assertDatabase(
                "orders",
                chosen.withPropertyValues(PREFIX + "uri=mongodb://" + ADDRESS + "/admin", PREFIX + "database=orders"));
    }

    @Test
    void connection_details_need_no_properties() throws Exception {
        String home = IS_BOOT_3 ? "autoconfigure.mongo" : "mongodb.autoconfigure";

        assertDatabase(
                "shop", withDetails(Class.forName("org.springframework.boot." + home + ".MongoConnectionDetails")));
    }

    private <T> ApplicationContextRunner withDetails(Class<T> type) {
        Map<String, Object> answers =
                Map.of("getConnectionString", new ConnectionString("mongodb://" + ADDRESS + "/shop"), "hashCode", 1);
        Object details = Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> answers.get(method.getName()));
        return chosen.withBean(type, () -> type.cast(details));
    }

    private static void assertDatabase(String name, ApplicationContextRunner runner) {
        runner.withPropertyValues("highlander.lease=2s")
                .run(context ->
                        assertThat(context.getBean(Locks.class).toString()).contains(ADDRESS + "/" + name));
    }

    @Test
    @Tag("thorough")
    void locks_connect_with_the_applications_log_in_and_ssl_bundle(@TempDir Path folder) throws Exception {
        assumeTrue(MongoServer.isInstalled(), MongoServer.missing());
        ServerCertificate certificate = ServerCertificate.of(folder, "ip:127.0.0.1");
        Path ca = Files.writeString(folder.resolve("ca.pem"), certificate.certificate());
        try (MongoServer server = MongoServer.startWithLogin(certificate)) {
            server.addUser("shop", "app", "p@ss/:%", "readWrite");

            chosen.withPropertyValues(
                            PREFIX + "host=127.0.0.1",
                            PREFIX + "port=" + server.port(),
                            PREFIX + "database=shop",
                            PREFIX + "username=app",
                            PREFIX + "password=p@ss/:%",
                            PREFIX + "ssl.bundle=db",
                            "spring.ssl.bundle.pem.db.truststore.certificate=file:" + ca)
                    .run(context -> await().atMost(Duration.ofSeconds(90))
                            .until(() ->
                                    context.getBean(Locks.class).condition().isReached()));

            assertThat(server.client().getDatabase("shop").listCollectionNames())
                    .containsExactly("highlander_locks");
        }
    }
}
