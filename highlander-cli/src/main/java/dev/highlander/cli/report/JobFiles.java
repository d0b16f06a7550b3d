package dev.highlander.cli.report;

import dev.highlander.Standstill;
import dev.highlander.cli.report.Listing.Kind;
import dev.highlander.cli.report.StatusSource.Row;
import dev.highlander.internal.request.Sentences;
import dev.highlander.job.JobStatus;
import dev.highlander.lock.Key;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The job files of the agents that have answered, compared with each other. This is also the form of the JSON output.
 *
 * @param jobs sorted by key
 */
public record JobFiles(List<Agent> agents, List<Job> jobs) {
    public static final JobFiles NONE = new JobFiles(List.of(), List.of());

    /**
     * One agent.
     *
     * @param jobs the number of jobs in its file
     * @param refused whether its last reload was refused
     */
    public record Agent(String node, int jobs, boolean refused) {}

    /**
     * A job that at least one agent has.
     *
     * @param missingOn the agents whose files lack it
     * @param sameMachine the key that it shares with other jobs
     */
    public record Job(
            String key,
            List<Version> versions,
            List<String> missingOn,
            List<Trouble> troubles,
            Optional<String> sameMachine) {

        /** Whether an agent has a schedule for this job, and could run it. */
        public boolean isScheduled() {
            return versions.stream()
                    .flatMap(version -> version.nodes.stream())
                    .filter(node -> troubles.stream().noneMatch(trouble -> trouble.node.equals(node)))
                    .anyMatch(this::isScheduledOn);
        }

        private boolean isScheduledOn(String node) {
            return versions.stream().anyMatch(version -> version.schedule.isPresent() && version.nodes.contains(node));
        }

        /** The state of this job while no node holds its key. */
        public String state(List<Standstill> standstills) {
            List<Key> needed = Stream.concat(Stream.of(key), sameMachine.stream())
                    .map(JobFiles::normal)
                    .toList();
            if (standstills.stream()
                    .anyMatch(each -> each.kind() == Standstill.Kind.KEY && needed.contains(normal(each.name())))) {
                return "paused";
            }
            Set<Kind> kinds = troubles.stream().map(Trouble::kind).collect(Collectors.toSet());
            if (kinds.contains(Kind.FAILING)) {
                return "failing";
            }
            if (troubles.size()
                    < versions.stream()
                            .mapToInt(version -> version.nodes.size())
                            .sum()) {
                return "wanted";
            }
            return kinds.contains(Kind.ENDED) ? "ended" : "unfit";
        }
    }

    /** One version of a job, and the agents that have it. A daemon has no schedule. */
    public record Version(String hash, Optional<String> schedule, List<String> nodes) {}

    /** The reason why one agent does not run a job of its file. */
    public record Trouble(String node, Kind kind, String why) {}

    /**
     * Compares the listings. With {@code only}, all other jobs are left out.
     *
     * @param held the normal forms of the keys that have a holder. The earlier failures of such a daemon are left out
     */
    public static JobFiles of(List<Listing> listings, Set<Key> held, Optional<Key> only) {
        Map<Key, Map<String, Listing.Job>> byKey = new HashMap<>();
        for (Listing listing : listings) {
            listing.jobs()
                    .forEach(job -> byKey.computeIfAbsent(job.key().normal(), key -> new TreeMap<>())
                            .put(listing.node(), job));
        }
        only.ifPresent(key -> byKey.keySet().retainAll(Set.of(key.normal())));
        List<Agent> agents = listings.stream()
                .map(listing -> new Agent(listing.node(), listing.jobs().size(), listing.refused()))
                .toList();
        return new JobFiles(
                agents,
                byKey.values().stream()
                        .map(byNode -> compare(byNode, agents, held))
                        .sorted(Comparator.comparing(Job::key))
                        .toList());
    }

    private static Job compare(Map<String, Listing.Job> byNode, List<Agent> agents, Set<Key> held) {
        Map<String, Version> versions = new LinkedHashMap<>();
        List<Trouble> troubles = new ArrayList<>();
        byNode.forEach((node, job) -> {
            versions.computeIfAbsent(job.hash(), hash -> new Version(hash, job.schedule(), new ArrayList<>()))
                    .nodes
                    .add(node);
            if (job.kind() != Kind.READY
                    && !(job.kind() == Kind.FAILING && held.contains(job.key().normal()))) {
                troubles.add(new Trouble(node, job.kind(), job.why()));
            }
        });
        return new Job(
                byNode.values().iterator().next().key().toString(),
                List.copyOf(versions.values()),
                agents.stream()
                        .map(Agent::node)
                        .filter(node -> !byNode.containsKey(node))
                        .toList(),
                troubles,
                byNode.values().stream()
                        .flatMap(job -> job.sameMachine().stream())
                        .map(Key::toString)
                        .findFirst());
    }

    /**
     * Gives each job a row, with the state that its agents and its record show.
     *
     * @param listed the keys of the lock service
     * @param hidesRunning whether the lock service says {@code held} where it could say {@code running}
     */
    public List<Row> rows(
            List<Row> listed, List<Standstill> standstills, List<JobStatus> records, boolean hidesRunning) {
        Map<Key, Job> byKey = new HashMap<>();
        jobs.forEach(job -> byKey.put(normal(job.key), job));
        Map<Key, Boolean> runs = new HashMap<>();
        records.forEach(job -> runs.merge(job.key().normal(), job.running().isPresent(), Boolean::logicalOr));
        Set<Key> present = listed.stream().map(row -> normal(row.key())).collect(Collectors.toSet());
        Stream<Row> absent =
                jobs.stream().filter(job -> !present.contains(normal(job.key))).map(job -> Row.wanted(job.key));

        List<Row> rows = new ArrayList<>();
        for (Row row : Stream.concat(listed.stream(), absent)
                .sorted(Comparator.comparing(Row::key))
                .toList()) {
            Key key = normal(row.key());
            Job job = byKey.get(key);
            Boolean isRunning = runs.get(key);
            boolean hasStarted = row.state().equals(hidesRunning ? "held" : "running");
            if (job != null && row.state().equals("wanted")) {
                rows.add(row.as(job.state(standstills)));
            } else if (job != null
                    && hasStarted
                    && isRunning != null
                    && row.node().filter(job::isScheduledOn).isPresent()) {
                rows.add(row.as(isRunning ? "running" : "idle"));
            } else {
                rows.add(row);
            }
        }
        return rows;
    }

    private static Key normal(String key) {
        return Key.parse(key).normal();
    }

    /** Returns a line for each thing that needs a person. Jobs with the same finding share a line. */
    public List<String> remarks() {
        Map<String, List<String>> findings = new LinkedHashMap<>();
        for (Job job : jobs) {
            findings(job)
                    .forEach(finding -> findings.computeIfAbsent(finding, any -> new ArrayList<>())
                            .add(job.key));
        }
        List<String> lines = new ArrayList<>();
        agents.stream()
                .filter(Agent::refused)
                .forEach(agent -> lines.add(agent.node
                        + " has refused its job file, and runs the jobs of the file before. Its log has the errors."));
        findings.forEach((finding, keys) -> lines.add(Sentences.list(keys) + ": " + finding + "."));
        return lines;
    }

    /** Returns a clause for each difference between the files, and for each trouble on an agent. */
    public static List<String> findings(Job job) {
        List<String> findings = new ArrayList<>();
        if (!job.missingOn.isEmpty()) {
            findings.add("not in the file of " + Sentences.list(job.missingOn));
        }
        if (job.versions.size() > 1) {
            findings.add(job.versions.stream()
                    .map(version -> Sentences.list(version.nodes))
                    .collect(Collectors.joining("; another on ", "one version on ", "")));
        }
        job.troubles.stream()
                .collect(Collectors.groupingBy(
                        trouble -> Map.entry(trouble.kind, trouble.why),
                        LinkedHashMap::new,
                        Collectors.mapping(Trouble::node, Collectors.toList())))
                .forEach((what, nodes) -> findings.add(finding(what.getKey(), what.getValue(), Sentences.list(nodes))));
        return findings;
    }

    private static String finding(Kind kind, String why, String nodes) {
        return kind == Kind.UNFIT
                ? "can't run on " + nodes + ", because " + why
                : why + " on " + nodes
                        + (kind == Kind.ENDED ? ", and will not be restarted there" : ", and waits for its restart");
    }
}
