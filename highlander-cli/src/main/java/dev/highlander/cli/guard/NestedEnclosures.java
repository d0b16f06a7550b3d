package dev.highlander.cli.guard;

import dev.highlander.cli.guard.GuardMachine.KillTarget;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The enclosures of the commands under one {@link SharedGuard}. A command enters its enclosure through a wrapper. If this process
 * entered it for the start, a command that starts at the same moment would land there too.
 */
final class NestedEnclosures {
    private static final String ENTER = "echo $$ >\"$0\" && exec \"$@\"";
    private static final int OWN_DIGITS = 1_000_000;

    private final String cookie = "agent-" + UUID.randomUUID();
    private final @Nullable ControlGroup group;
    /** Empty if processes can't be marked. */
    private final String mark;

    private final List<String> prlimit;
    private final SharedScan scan;
    /** A fork stalls all threads of this process for a moment. Hundreds at once would delay the heartbeat. */
    private final Lock starts = new ReentrantLock(true);

    NestedEnclosures(Enclosures kind, SharedScan scan) throws IOException {
        this.scan = scan;
        this.group = kind instanceof ControlGroups groups ? groups.enclose(cookie) : null;
        this.prlimit = kind instanceof PortableEnclosures portable ? portable.marker() : List.of();
        this.mark = prlimit.isEmpty() ? "" : PortableEnclosures.randomMark("", PortableEnclosures.DIGITS);
    }

    /** The orders that make a guard find all these commands. */
    String orders() {
        Enclosure all = group != null ? group : mark.isEmpty() ? Enclosure.NONE : new PortableEnclosures.Marked(mark);
        return cookie + all.order().map(order -> "\n" + order).orElse("");
    }

    Nested enclose(String ownCookie, long run) throws IOException {
        String digits = Integer.toString(OWN_DIGITS + Math.floorMod(run, OWN_DIGITS));
        return new Nested(
                run,
                ownCookie,
                group == null ? null : new ControlGroups(group.directory()).enclose(ownCookie),
                mark.isEmpty() ? "" : mark + digits.substring(1));
    }

    void close() {
        if (group != null) {
            group.close();
        }
    }

    /** The enclosure of one command. */
    final class Nested implements Enclosure {
        private final long run;
        private final String ownCookie;
        private final @Nullable ControlGroup ownGroup;
        private final String ownMark;

        private Nested(long run, String ownCookie, @Nullable ControlGroup ownGroup, String ownMark) {
            this.run = run;
            this.ownCookie = ownCookie;
            this.ownGroup = ownGroup;
            this.ownMark = ownMark;
        }

        @Override
        public Process start(ProcessBuilder command) throws IOException {
            List<String> words = new ArrayList<>();
            if (ownGroup != null) {
                words.addAll(List.of("/bin/sh", "-c", ENTER, ownGroup.directory() + "/cgroup.procs"));
            } else if (!ownMark.isEmpty()) {
                words.addAll(prlimit);
                words.addAll(List.of("--locks=" + ownMark + ":", "--"));
            }
            words.addAll(command.command());
            command.environment()
                    .merge(MarkedProcesses.VARIABLE, cookie + OpenRuns.suffix(run), (own, all) -> own + "," + all);
            try {
                starts.lockInterruptibly();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("its start was cancelled");
            }
            try {
                return command.command(words).start();
            } finally {
                starts.unlock();
            }
        }

        @Override
        public boolean listsAll() {
            return ownGroup != null || !ownMark.isEmpty();
        }

        @Override
        public boolean needsNoSearch() {
            return listsAll();
        }

        @Override
        public Set<ProcessHandle> members() throws IOException {
            Set<ProcessHandle> members = new HashSet<>(scan.of(ownCookie, ownMark));
            if (ownGroup != null) {
                members.addAll(ownGroup.members());
            }
            return members;
        }

        @Override
        public boolean isEmpty() {
            return ownGroup == null || ownGroup.isEmpty();
        }

        @Override
        public void kill() {
            if (ownGroup != null) {
                ownGroup.kill();
            }
        }

        /** Returns when all processes are dead. Needs no further thread. */
        void killAll() {
            String directory = ownGroup == null ? null : ownGroup.directory().toString();
            TreeKiller.kill(
                    new KillTarget(ownCookie, OptionalLong.empty(), directory, ownMark, false, OptionalLong.empty()),
                    List.of());
            close();
        }

        @Override
        public void close() {
            if (ownGroup != null) {
                ownGroup.close();
            }
        }
    }
}
