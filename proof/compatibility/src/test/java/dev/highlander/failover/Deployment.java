package dev.highlander.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.drills.NodeProcess;
import dev.highlander.job.JobStatus;
import dev.highlander.job.RunRecord;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Namespace;
import dev.highlander.upgrade.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Nodes with the {@link HourlyJobs} or the {@link ThreeJobs}, in a namespace of their own. */
final class Deployment implements AutoCloseable {
    enum FrontEnd {
        JAVA,
        SPRING,
        CRONTAB
    }

    private final SlowServer server = new SlowServer();
    private final List<NodeProcess> nodes = new ArrayList<>();
    private final FrontEnd frontEnd;
    private final String namespace;
    private final Path folder;

    Deployment(String site, FrontEnd frontEnd) throws IOException {
        this.frontEnd = frontEnd;
        this.namespace = frontEnd.name().toLowerCase(Locale.ROOT);
        this.folder = Drills.logs("failover-" + site + "-" + namespace);
    }

    void start(String url, List<String> minutes) throws IOException, InterruptedException {
        Path jobs = folder.resolve("jobs.yaml");
        if (frontEnd == FrontEnd.CRONTAB) {
            importCrontab(minutes, jobs);
        }
        for (String node : List.of("a", "b")) {
            ProcessBuilder program = switch (frontEnd) {
                case JAVA ->
                    Version.present()
                            .application(
                                    HourlyJobs.class,
                                    Stream.concat(Stream.of(url, namespace, node, "" + server.port()), minutes.stream())
                                            .toList());
                case SPRING ->
                    Version.present()
                            .application(
                                    HourlyJobs.InSpring.class,
                                    List.of(
                                            "--spring.main.web-application-type=none",
                                            "--highlander.postgres.url=" + url,
                                            "--highlander.namespace=" + namespace,
                                            "--highlander.node=" + node,
                                            "--slow.port=" + server.port(),
                                            "--minute.0=" + minutes.get(0),
                                            "--minute.1=" + minutes.get(1),
                                            "--minute.2=" + minutes.get(2)));
                case CRONTAB -> Drills.agent(Version.present(), jobs, url, namespace, node);
            };
            nodes.add(Drills.start(node, folder, program));
        }
    }

    void startThreeJobs(String url, String node) {
        List<String> settings = List.of(
                "--spring.main.web-application-type=none",
                "--highlander.url=" + url,
                "--highlander.namespace=" + namespace,
                "--highlander.node=" + node,
                "--slow.port=" + server.port());
        nodes.add(Drills.start(node, folder, Version.present().application(ThreeJobs.class, settings)));
    }

    /** A crontab has no retries, so they are added to every other job after the import. */
    private void importCrontab(List<String> minutes, Path jobs) throws IOException, InterruptedException {
        List<String> lines = new ArrayList<>(List.of("SHELL=/bin/bash"));
        for (String minute : minutes) {
            for (String name : List.of("once", "retried")) {
                lines.add("%s * * * * cat </dev/tcp/127.0.0.1/%d && echo %s-%s"
                        .formatted(minute, server.port(), name, minute));
            }
        }
        Process importer = Version.present()
                .command(List.of("agent", "--import", "-"))
                .redirectInput(Files.write(folder.resolve("crontab"), lines).toFile())
                .redirectOutput(jobs.toFile())
                .redirectError(folder.resolve("import.out").toFile())
                .start();
        assertThat(importer.waitFor()).as("the import in %s", folder).isZero();
        String yaml = Files.readString(jobs)
                .replaceAll("(?m)^( +)(shell|command): .*echo retried.*$", "$0\n$1retries: 2\n$1retry-pause: 1s");
        assertThat(yaml).contains("retries: 2");
        Files.writeString(jobs, yaml);
    }

    void awaitCalls(int count) throws Exception {
        Drills.await(count + " calls in " + folder, () -> {
            assertAlive();
            return server.calls() >= count;
        });
    }

    /** Ends the first {@code count} calls, and waits until as many runs are recorded as successes of a first try. */
    void finish(int count, String url) throws Exception {
        server.endFirst(count);
        Drills.await(count + " successes in " + folder, () -> {
            assertAlive();
            List<RunRecord> ended = JobStatus.allOf(LockSettings.of(url).namespace(new Namespace(namespace))).stream()
                    .flatMap(job -> job.history().stream())
                    .filter(run -> run.attempt() > 0 && !run.isOpen())
                    .toList();
            assertThat(ended)
                    .as("runs in %s", folder)
                    .allMatch(run -> run.outcome() == RunRecord.Outcome.SUCCEEDED && run.attempt() == 1);
            return ended.size() == count;
        });
    }

    void assertCalls(int count) throws IOException {
        assertAlive();
        assertThat(server.calls()).as("calls in %s", folder).isEqualTo(count);
    }

    private void assertAlive() {
        assertThat(nodes).as("nodes in %s", folder).allMatch(NodeProcess::isAlive, "alive");
    }

    @Override
    public void close() throws IOException {
        nodes.forEach(NodeProcess::close);
        server.close();
    }
}
