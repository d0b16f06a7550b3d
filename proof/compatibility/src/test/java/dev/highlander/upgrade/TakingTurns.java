package dev.highlander.upgrade;

import dev.highlander.Highlander;
import dev.highlander.job.Run;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.HighlanderAutoConfiguration;
import dev.highlander.spring.HighlanderSchedulingAutoConfiguration;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.SimpleCommandLinePropertySource;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** An application that steps down after each run, so that its successor could repeat that tick. It also runs on the previous release. */
@EnableScheduling
class TakingTurns {
    static final String RUNS = "runs the tick ";

    private static final Semaphore RAN = new Semaphore(0);

    @ClusterSingleton(value = "reports", catchUp = true)
    @Scheduled(cron = "*/3 * * * * *", zone = "UTC")
    void report(Run run) {
        System.out.println(RUNS + run.tick());
        RAN.release();
    }

    public static void main(String[] arguments) throws InterruptedException {
        Thread orphan = new Thread(TakingTurns::endWithTheTest);
        orphan.setDaemon(true);
        orphan.start();
        AnnotationConfigApplicationContext application = new AnnotationConfigApplicationContext();
        application.getEnvironment().getPropertySources().addFirst(new SimpleCommandLinePropertySource(arguments));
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
            var _ = System.in.readAllBytes();
        } catch (IOException e) {
            System.out.println(e);
        }
        Runtime.getRuntime().halt(0);
    }
}
