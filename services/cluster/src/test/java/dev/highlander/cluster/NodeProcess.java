package dev.highlander.cluster;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.WhenStuck;
import dev.highlander.lock.Node;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A node in a JVM of its own. It prints {@code START key micros} and {@code STOP key micros}, and reads {@code open key} and
 * {@code close key} from its standard input.
 */
final class NodeProcess implements AutoCloseable {
    private static final AtomicInteger STARTED = new AtomicInteger();

    private final Process process;
    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();

    private NodeProcess(Process process) {
        this.process = process;
        Thread reader = new Thread(this::read, "output of a node");
        reader.setDaemon(true);
        reader.start();
    }

    /** {@code keys} is the number of keys, and {@code quorum} is zero for none. */
    static NodeProcess start(String name, List<Integer> ports, int index, int quorum, int keys) throws IOException {
        return start(NodeProcess.class, ports, name, index, quorum, keys, false);
    }

    /** Starts a node with one key, no quorum, and the times of {@link Loopback#PATIENT}. */
    static NodeProcess startPatient(String name, List<Integer> ports, int index) throws IOException {
        return start(NodeProcess.class, ports, name, index, 0, 1, true);
    }

    /** Starts any program with the same output. Its arguments are {@code arguments} and the ports. */
    static NodeProcess start(Class<?> main, List<Integer> ports, Object... arguments) throws IOException {
        List<String> all = new ArrayList<>();
        for (Object argument : arguments) {
            all.add(String.valueOf(argument));
        }
        ports.forEach(port -> all.add(String.valueOf(port)));
        return start(List.of(), main, all);
    }

    /** Starts it with a prefix, such as a command that changes the network. */
    static NodeProcess start(List<String> by, Class<?> main, List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(by);
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                main.getName()));
        command.addAll(arguments);
        return new NodeProcess(new ProcessBuilder(command).redirectError(log()).start());
    }

    /** {@code -Dcluster.logs=DIRECTORY} keeps the log of each node there. */
    private static ProcessBuilder.Redirect log() {
        String directory = System.getProperty("cluster.logs");
        return directory == null
                ? ProcessBuilder.Redirect.DISCARD
                : ProcessBuilder.Redirect.to(
                        Path.of(directory, STARTED.incrementAndGet() + ".log").toFile());
    }

    void tell(String what) throws IOException {
        process.getOutputStream().write((what + "\n").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
    }

    private void read() {
        try (BufferedReader in =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                lines.add(line);
            }
        } catch (IOException e) {
            // This process closed it.
        }
        lines.add("END process " + micros(Instant.now()));
    }

    /** The next line of this node. It fails after two minutes. */
    String next() throws InterruptedException {
        String line = lines.poll(120, TimeUnit.SECONDS);
        if (line == null) {
            throw new AssertionError("A node was silent for two minutes.");
        }
        return line;
    }

    @Nullable
    String poll() {
        return lines.poll();
    }

    /** The next line within that many milliseconds, or null. */
    @Nullable
    String poll(long millis) throws InterruptedException {
        return lines.poll(millis, TimeUnit.MILLISECONDS);
    }

    long pid() {
        return process.pid();
    }

    void signal(String name) throws IOException, InterruptedException {
        int status = new ProcessBuilder("env", "LC_ALL=C", "kill", "-" + name, String.valueOf(pid()))
                .start()
                .waitFor();
        if (status != 0) {
            throw new AssertionError("kill -" + name + " failed with status " + status);
        }
    }

    /** Sends SIGKILL without starting another process. */
    void kill() {
        process.toHandle().destroyForcibly();
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }

    public static void main(String[] args) throws Exception {
        List<String> addresses = new ArrayList<>();
        for (int i = 5; i < args.length; i++) {
            addresses.add("127.0.0.1:" + args[i]);
        }
        int quorum = Integer.parseInt(args[2]);
        ClusterBuilder builder = ClusterLocks.builder()
                .bind(addresses.get(Integer.parseInt(args[1])))
                .peers(addresses)
                .timings(Boolean.parseBoolean(args[4]) ? Loopback.PATIENT : Detection.QUICK.timings())
                .node(Node.named("node-" + args[1]));
        ClusterLocks locks = builder.quorum(quorum).join(args[0]);
        Highlander highlander = Highlander.with(locks).whenStuck(WhenStuck.REPORT);
        sayMembers(locks);
        Map<String, Singleton> open = new HashMap<>();
        for (int key = 0; key < Integer.parseInt(args[3]); key++) {
            open.put("key-" + key, open(highlander, "key-" + key));
        }
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            String name = line.substring(line.indexOf(' ') + 1);
            if (line.startsWith("open ")) {
                open.put(name, open(highlander, name));
            } else {
                open.remove(name).close();
            }
        }
        Runtime.getRuntime().halt(0); // The parent process has ended.
    }

    private static Singleton open(Highlander highlander, String name) {
        return highlander.start(highlander.task(name, term -> {
            say("START " + name);
            try {
                new CountDownLatch(1).await();
            } finally {
                say("STOP " + name);
            }
        }));
    }

    /** Reports each view, and the present one: the node may have joined before the listener is added. */
    static synchronized void sayMembers(ClusterLocks locks) {
        locks.listenToMembers(members -> say("MEMBERS " + members));
        say("MEMBERS " + locks.members());
    }

    static void say(String what) {
        say(what, Instant.now());
    }

    static synchronized void say(String what, Instant now) {
        System.out.println(what + " " + micros(now));
        System.out.flush();
    }

    static long micros(Instant instant) {
        return instant.getEpochSecond() * 1_000_000 + instant.getNano() / 1000;
    }
}
