package dev.highlander.failover;

import dev.highlander.Highlander;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Schedule;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.spring.ClusterSingleton;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** An application without settings. For each outage it has two hourly jobs, and one of them has retries. */
final class HourlyJobs {
    private HourlyJobs() {}

    /** Takes the URL, the namespace, the node's name, the port of the {@link SlowServer}, and the minute of each pair of jobs. */
    public static void main(String[] arguments) throws IOException {
        System.setProperty("highlander.log.level", "INFO"); // the jar of the command brings its own log
        Highlander highlander = Highlander.connect(LockSettings.of(arguments[0])
                .namespace(new Namespace(arguments[1]))
                .node(Node.named(arguments[2])));
        int port = Integer.parseInt(arguments[3]);
        for (String minute : List.of(arguments).subList(4, arguments.length)) {
            Schedule hourly = Schedule.cron(minute + " * * * *", ZoneId.systemDefault());
            highlander.schedule(JobSpec.of("once-" + minute, hourly, run -> call(port)));
            highlander.schedule(
                    JobSpec.of("retried-" + minute, hourly, run -> call(port)).retries(2, Duration.ofSeconds(1)));
        }
        endWithTheTest();
    }

    /** No interrupt ends this read, so a stop of the run would halt the JVM. */
    static void call(int port) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            var _ = socket.getInputStream().readAllBytes();
        }
    }

    static void endWithTheTest() throws IOException {
        var _ = System.in.readAllBytes();
        Runtime.getRuntime().halt(0);
    }

    /** The same jobs in Spring Boot. */
    @EnableAutoConfiguration
    @EnableScheduling
    static class InSpring {
        private final int port;

        InSpring(Environment settings) {
            port = settings.getRequiredProperty("slow.port", Integer.class);
        }

        public static void main(String[] arguments) throws IOException {
            SpringApplication.run(InSpring.class, arguments);
            endWithTheTest();
        }

        @ClusterSingleton("first")
        @Scheduled(cron = "0 ${minute.0} * * * *")
        void first() throws IOException {
            call(port);
        }

        @ClusterSingleton(value = "first-retried", retries = "2", retryPause = "1s")
        @Scheduled(cron = "0 ${minute.0} * * * *")
        void firstWithRetries() throws IOException {
            call(port);
        }

        @ClusterSingleton("second")
        @Scheduled(cron = "0 ${minute.1} * * * *")
        void second() throws IOException {
            call(port);
        }

        @ClusterSingleton(value = "second-retried", retries = "2", retryPause = "1s")
        @Scheduled(cron = "0 ${minute.1} * * * *")
        void secondWithRetries() throws IOException {
            call(port);
        }

        @ClusterSingleton("third")
        @Scheduled(cron = "0 ${minute.2} * * * *")
        void third() throws IOException {
            call(port);
        }

        @ClusterSingleton(value = "third-retried", retries = "2", retryPause = "1s")
        @Scheduled(cron = "0 ${minute.2} * * * *")
        void thirdWithRetries() throws IOException {
            call(port);
        }
    }
}
