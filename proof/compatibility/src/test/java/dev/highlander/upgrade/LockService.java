package dev.highlander.upgrade;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Where nodes keep their keys.
 *
 * @param options for each command that is to find them; {@code PEERS} stands for addresses of nodes that run
 * @param nodeOptions for nodes in addition; {@code ADDRESS} stands for an address of the node's own
 * @param overlap how many seconds the command of a killed node may live beside that of the next one
 * @param listsStandbys whether {@code status} shows them
 */
record LockService(List<String> options, List<String> nodeOptions, int overlap, boolean listsStandbys) {
    /** A node keeps its key through a pause of several seconds. A longer lease would make each settle longer. */
    static final String LEASE = "20s";

    /** With {@code more} options for each node. */
    static LockService postgres(String url, String... more) {
        return postgresWithLease(url, LEASE, more);
    }

    static LockService postgresWithLease(String url, String lease, String... more) {
        List<String> nodeOptions =
                Stream.concat(Stream.of("--lease", lease), Stream.of(more)).toList();
        return new LockService(List.of("--allow-visible-password", "--postgres", url), nodeOptions, 0, true);
    }

    static LockService store(String url) {
        return new LockService(List.of("--locks", url), List.of("--lease", LEASE), 0, false);
    }

    /** Tables in a database of Postgres, whose driver comes with the command. */
    static LockService tables(String jdbcUrl) {
        return new LockService(
                List.of("--allow-visible-password", "--jdbc", jdbcUrl), List.of("--lease", LEASE), 0, false);
    }

    /** Without a quorum: the next node does not wait until the guard of a killed one has done its work. */
    static LockService cluster(String name) {
        return new LockService(
                List.of("--cluster", name, "--peers", "PEERS"),
                List.of("--bind", "ADDRESS", "--detection", "patient"),
                30,
                true);
    }

    static LockService files(Path directory) {
        return new LockService(List.of("--local", "--directory", directory.toString()), List.of(), 0, false);
    }

    List<String> optionsFor(List<String> peers) {
        return options.stream()
                .map(option -> option.equals("PEERS") ? String.join(",", peers) : option)
                .toList();
    }

    List<String> nodeOptionsFor(String address) {
        return nodeOptions.stream()
                .map(option -> option.equals("ADDRESS") ? address : option)
                .toList();
    }
}
