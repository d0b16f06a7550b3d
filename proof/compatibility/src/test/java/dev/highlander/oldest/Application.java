package dev.highlander.oldest;

import dev.highlander.postgres.DatabaseUrl;
import dev.highlander.postgres.PostgresLocks;
import dev.highlander.spring.ClusterSingleton;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import javax.sql.DataSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Runs a scheduled singleton with the application's pool, prints what the actuator and a {@code postgres://} URL show, and ends. */
@EnableAutoConfiguration
@EnableScheduling
class Application {
    private final CountDownLatch ran = new CountDownLatch(1);
    private final DataSource pool;

    Application(DataSource pool) {
        this.pool = pool;
    }

    @ClusterSingleton("reports")
    @Scheduled(cron = "* * * * * *")
    void report() throws SQLException {
        try (Connection connection = pool.getConnection()) {
            if (connection.isValid(60)) {
                ran.countDown();
            }
        }
    }

    public static void main(String[] arguments) throws Exception {
        try (ConfigurableApplicationContext context = SpringApplication.run(Application.class, arguments)) {
            context.getBean(Application.class).ran.await();
            Environment settings = context.getEnvironment();
            String actuator = "http://127.0.0.1:" + settings.getProperty("local.server.port") + "/actuator/";
            for (String path : new String[] {"highlander", "highlander/reports", "health", "metrics"}) {
                print(path, actuator + path);
            }
            post("pause", actuator + "highlander", "{\"action\": \"pause\", \"name\": \"reports\"}");
            post("step-down", actuator + "highlander/reports", "{\"standAside\": \"1h\"}");
            String url = settings.getRequiredProperty("libpq.url");
            PostgresLocks.builder()
                    .url(url)
                    .keyDirectory()
                    .read()
                    .forEach(status -> System.out.println("directory: " + status));
            try {
                DatabaseUrl accepted = DatabaseUrl.parse(url, Map.of("PGREQUIREAUTH", "scram-sha-256"));
                System.out.println("require_auth: accepted for " + accepted);
            } catch (IllegalArgumentException e) {
                System.out.println("require_auth: " + e.getMessage());
            }
        }
    }

    private static void post(String name, String address, String json) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(address))
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(json))
                .build();
        int status = HttpClient.newHttpClient()
                .send(request, BodyHandlers.discarding())
                .statusCode();
        System.out.println(name + ": " + status);
    }

    private static void print(String name, String address) throws IOException {
        try (InputStream answer = URI.create(address).toURL().openStream()) {
            System.out.println(name + ": " + new String(answer.readAllBytes(), StandardCharsets.UTF_8));
        }
    }
}
