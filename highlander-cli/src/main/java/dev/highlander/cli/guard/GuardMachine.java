package dev.highlander.cli.guard;

import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Decides how a guard reacts to orders and to the time; no threads, no I/O, no clock. The orders are the same as for
 * {@code guard.sh}, except that the cookie of another term may follow {@code done}. Times are the computer's uptime in
 * hundredths of a second.
 */
final class GuardMachine {
    /** How long to keep looking for a command that highlander was starting when it was killed. */
    static final long LATE_START_CENTIS = 200;

    private static final long LATE_LOOK_CENTIS = 2;
    private static final long NEVER = Long.MAX_VALUE;

    /**
     * The processes to guard in one term.
     *
     * @param cookie the unique text that marks the term's processes in their environment
     * @param wrapper the process id of highlander, if it could be mistaken for a process of the command
     * @param group the control group of the command
     * @param mark the mark in the resource limits of the command's processes; empty for none
     * @param namespace whether the command is in a process id namespace
     * @param command the process id of the command; empty before it is known, and once it was killed or has ended
     */
    record KillTarget(
            String cookie,
            OptionalLong wrapper,
            @Nullable String group,
            String mark,
            boolean namespace,
            OptionalLong command) {}

    /** An action for the guard's process. The actions of a list are carried out in order. */
    sealed interface Action {
        /** Tell highlander that the deadline has passed. */
        record Expired() implements Action {}

        /** Kill the target's processes until none is left. */
        record Kill(KillTarget target) implements Action {}

        /** Remove the target's empty control group. */
        record Tidy(KillTarget target) implements Action {}

        /** End this process. */
        record End() implements Action {}
    }

    private @Nullable KillTarget target;
    private boolean starting;
    private boolean expired;
    private long dueCentis = NEVER;
    private long lateUntilCentis = NEVER;
    private long lookAtCentis = NEVER;

    /** Handles one order. */
    List<Action> order(String line, long nowCentis) {
        KillTarget present = target;
        if (present == null) {
            target = new KillTarget(line, OptionalLong.empty(), null, "", false, OptionalLong.empty());
            return List.of();
        }
        int space = line.indexOf(' ');
        String word = space < 0 ? line : line.substring(0, space);
        String value = space < 0 ? "" : line.substring(space + 1);
        if (word.equals("done")) {
            target = null;
            starting = false;
            expired = false;
            dueCentis = NEVER;
            return List.of(new Action.Tidy(present));
        }
        target = learn(present, word, value);
        // Check the old deadline first: once it has passed, a new one comes too late.
        List<Action> actions = at(nowCentis);
        if (word.equals("until") && actions.isEmpty() && !expired) {
            dueCentis = number(value).orElse(dueCentis);
            return at(nowCentis);
        }
        return expired && actions.isEmpty() ? List.of(kill()) : actions;
    }

    private KillTarget learn(KillTarget known, String word, String value) {
        switch (word) {
            case "group", "mark" -> {
                int space = value.indexOf(' ');
                String rest = value.substring(space + 1);
                return new KillTarget(
                        known.cookie,
                        number(value.substring(0, Math.max(0, space))),
                        word.equals("group") ? rest : known.group,
                        word.equals("mark") && PortableEnclosures.isMark(rest) ? rest : known.mark,
                        known.namespace,
                        known.command);
            }
            case "namespace" -> {
                return new KillTarget(known.cookie, known.wrapper, known.group, known.mark, true, known.command);
            }
            case "starting" -> starting = true;
            case "started" -> {
                starting = false;
                return command(known, number(value));
            }
            case "ended" -> {
                return command(known, OptionalLong.empty());
            }
            default -> {} // a deadline, or an order of another version
        }
        return known;
    }

    private static KillTarget command(KillTarget known, OptionalLong command) {
        return new KillTarget(known.cookie, known.wrapper, known.group, known.mark, known.namespace, command);
    }

    private static OptionalLong number(String text) {
        return text.matches("[0-9]{1,18}") ? OptionalLong.of(Long.parseLong(text)) : OptionalLong.empty();
    }

    private Action kill() {
        KillTarget present = target;
        if (present == null) {
            throw new IllegalStateException("There is nothing to kill.");
        }
        target = command(present, OptionalLong.empty()); // once killed, its process id may be reused
        return new Action.Kill(present);
    }

    /** Handles the passing of time. */
    List<Action> at(long nowCentis) {
        if (nowCentis >= lateUntilCentis) {
            return end();
        }
        if (nowCentis >= lookAtCentis) {
            lookAtCentis = nowCentis + LATE_LOOK_CENTIS;
            return List.of(kill());
        }
        if (nowCentis < dueCentis || expired) {
            return List.of();
        }
        expired = true;
        return List.of(new Action.Expired(), kill());
    }

    /** Handles the end of the guard's input, which means that highlander is dead. */
    List<Action> orphaned(long nowCentis) {
        if (target == null) {
            return List.of(new Action.End());
        }
        dueCentis = NEVER;
        if (!starting) {
            return end();
        }
        lateUntilCentis = nowCentis + LATE_START_CENTIS;
        lookAtCentis = nowCentis + LATE_LOOK_CENTIS;
        return List.of(kill());
    }

    private List<Action> end() {
        KillTarget present = target;
        return present == null
                ? List.of(new Action.End())
                : List.of(kill(), new Action.Tidy(present), new Action.End());
    }

    /** The parent of the first process of the command's namespace; empty if no command runs in a namespace. */
    OptionalLong outsideOfNamespace() {
        KillTarget present = target;
        return present != null && present.namespace ? present.command : OptionalLong.empty();
    }

    /** The time at which to call {@link #at} if no order comes before. */
    long wakeAtCentis() {
        return lateUntilCentis != NEVER ? Math.min(lookAtCentis, lateUntilCentis) : expired ? NEVER : dueCentis;
    }
}
