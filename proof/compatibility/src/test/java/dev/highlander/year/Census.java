package dev.highlander.year;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.ObjectName;

/** A count of what this JVM and its database keep: the live objects of each class, threads, descriptors and stored rows. */
record Census(Map<String, Long> objects, long threads, long descriptors, long rows) {
    private static final Pattern CLASS = Pattern.compile("(?m)^ *\\d+: +(\\d+) +\\d+ +(\\S+)");
    private static final Pattern INTERNED = Pattern.compile("Number of entries *: *(\\d+)");

    /** Pools of threads and connections differ by a few from one moment to the next. */
    private static final int FEW = 20;

    interface Round {
        void run(int number) throws Exception;
    }

    /**
     * Takes a census after {@code rounds}, and another after ten times as many. It fails if any class has gained an object in every other
     * round, or if anything else has grown by more than a few.
     *
     * @param settle how long the second census may be repeated, because some things are kept for a time
     */
    static void assertNothingGrows(String name, int rounds, Round round, Callable<Long> rows, Duration settle)
            throws Exception {
        Census first = take(rows);
        System.out.println(name + ", at the start: " + first); // also loads the code that counts
        for (int i = 0; i < rounds; i++) {
            round.run(i);
        }
        Census early = take(rows);
        System.out.println(name + ", after " + rounds + " rounds: " + early);
        for (int i = rounds; i < 10 * rounds; i++) {
            round.run(i);
        }
        System.out.println(name + ", after " + 10 * rounds + " rounds: " + take(rows));
        await().pollInSameThread()
                .pollInterval(Duration.ofSeconds(5))
                .atMost(settle)
                .until(() -> {
                    Census late = take(rows);
                    Map<String, Long> growth = late.growthSince(early, 9L * rounds / 2);
                    System.out.println(name + ", at rest: " + late + "; too many: " + growth);
                    return growth.isEmpty();
                });
    }

    /** Uses no assertion, because a failed one loads classes, whose strings the next census would count. */
    private Map<String, Long> growthSince(Census early, long objectLimit) {
        Map<String, Long> growth = new TreeMap<>(Map.of(
                "threads",
                threads - early.threads,
                "descriptors",
                descriptors - early.descriptors,
                "rows",
                rows - early.rows));
        growth.values().removeIf(more -> more < FEW);
        objects.forEach((type, count) -> {
            long more = count - early.objects.getOrDefault(type, 0L);
            if (more >= objectLimit) {
                growth.put(type, more);
            }
        });
        return growth;
    }

    /** Leaves out the thousands of classes with few objects, because a list of them would itself look like growth. */
    private static Census take(Callable<Long> rows) throws Exception {
        Map<String, Long> objects = new TreeMap<>();
        CLASS.matcher(diagnose("gcClassHistogram"))
                .results()
                .filter(line -> Long.parseLong(line.group(1)) > 100)
                .forEach(line -> objects.merge(line.group(2).intern(), Long.parseLong(line.group(1)), Long::sum));
        assertThat(objects).containsKey(String.class.getName());
        // The JVM makes the strings of constants when their code first runs, which may be late for a rare branch.
        // They are interned, like the names that this census keeps.
        long constants = Long.parseLong(INTERNED.matcher(diagnose("vmStringtable"))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1));
        objects.merge(String.class.getName(), -constants, Long::sum);
        objects.merge(byte[].class.getName(), -constants, Long::sum);
        return new Census(
                objects,
                ManagementFactory.getThreadMXBean().getThreadCount(),
                ((UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getOpenFileDescriptorCount(),
                rows.call());
    }

    private static String diagnose(String command) throws JMException {
        return (String) ManagementFactory.getPlatformMBeanServer()
                .invoke(
                        new ObjectName("com.sun.management:type=DiagnosticCommand"),
                        command,
                        new Object[] {new String[0]},
                        new String[] {String[].class.getName()});
    }

    @Override
    public String toString() {
        return objects.values().stream().mapToLong(count -> count).sum() + " objects, " + threads + " threads, "
                + descriptors + " descriptors, " + rows + " rows";
    }
}
