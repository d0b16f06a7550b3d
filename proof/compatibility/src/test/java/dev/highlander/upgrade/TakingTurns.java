package dev.highlander.upgrade;

import dev.highlander.Highlander;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.HighlanderAutoConfiguration;
import dev.highlander.spring.HighlanderSchedulingAutoConfiguration;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.SimpleCommandLinePropertySource;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * An application that steps down after each run, so that its successor could repeat that tick. It also runs on 0.2.0, and may use
 * only what that release has.
 */
@EnableScheduling
class TakingTurns {
    static final String RUNS = "runs the tick ";

    private static final Semaphore RAN = new Semaphore(0);
    private static String url = "";

    /** A task of 0.2.0 does not know its tick, but the table has a time between that tick and the next. */
    @ClusterSingleton(value = "reports", catchUp = true)
    @Scheduled(cron = "*/3 * * * * *", zone = "UTC")
    void report() throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("select tick from highlander_ticks")) {
            while (row.next()) {
                System.out.println(RUNS + row.getTimestamp(1).getTime() / 3000);
            }
        } finally {
            RAN.release();
        }
    }

    public static void main(String[] arguments) throws InterruptedException {
        Thread orphan = new Thread(TakingTurns::endWithTheTest);
        orphan.setDaemon(true);
        orphan.start();
        AnnotationConfigApplicationContext application = new AnnotationConfigApplicationContext();
        application.getEnvironment().getPropertySources().addFirst(new SimpleCommandLinePropertySource(arguments));
        url = application.getEnvironment().getRequiredProperty("highlander.postgres.url");
        application.register(
                HighlanderSchedulingAutoConfiguration.class, HighlanderAutoConfiguration.class, TakingTurns.class);
        application.refresh();
        while (true) {
            RAN.acquire();
            application.getBean(Highlander.class).singletons().forEach(each -> each.stepDown(Duration.ofSeconds(1)));
        }
    }

    private static void endWithTheTest() {
        try {
            var unused = System.in.readAllBytes();
        } catch (IOException e) {
            System.out.println(e);
        }
        Runtime.getRuntime().halt(0);
    }
}
