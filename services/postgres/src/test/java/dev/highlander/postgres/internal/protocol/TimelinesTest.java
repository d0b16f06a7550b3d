package dev.highlander.postgres.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Lease;
import dev.highlander.postgres.internal.protocol.SimKeeping.Kept;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.DoubleSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Compares five exchanges between two nodes with those in the specification. {@code -Dtimelines.record=true} rewrites them. */
final class TimelinesTest {

    private static final Path PAGE = Path.of("../../proof/spec/timelines.md");
    private static final String FENCE = "```text\n";
    private static final long SECOND = SimWorld.SECOND;

    private final SimCalm run = new SimCalm(
            1, SimOptions.real().announcing().takingBack().kept(Kept.NEVER).protocol(Traced::new), 2, Lease.DEFAULT);

    TimelinesTest() {
        run.atNextCheck(() -> {});
        run.world.traceFromNow();
        run.nodes.forEach(node -> ((Traced) node.protocol()).follow(run, node));
        run.pass(SECOND);
    }

    @Test
    void a_clean_handover() throws IOException {
        run.world.fault(run.holder.name(), "its singleton is closed");
        run.holder.singletons().get(0).close();
        compareWith("A clean handover");
    }

    @Test
    void the_holder_is_killed() throws IOException {
        run.holder.die(false, "killed");
        compareWith("The holder is killed");
    }

    @Test
    void the_holder_freezes() throws IOException {
        run.holder.freeze();
        run.pass(15 * SECOND);
        run.holder.thaw();
        compareWith("The holder freezes");
    }

    @Test
    void the_server_restarts() throws IOException {
        run.server.crash(2 * SECOND, 0);
        compareWith("The server restarts");
    }

    @Test
    void a_standby_gets_the_lock_first() throws IOException {
        run.holder.freeze();
        run.holder.talk().backend().end("terminated");
        run.pass(2 * SECOND);
        run.holder.thaw();
        compareWith("A standby gets the lock first");
    }

    private void compareWith(String heading) throws IOException {
        run.pass(20 * SECOND);
        assertThat(run.judge.violation()).isNull();
        String seen = run.world.timeline().stream()
                .filter(line ->
                        !line.contains("   server ") && !line.contains("session over")) // the nodes' own lines say that
                .map(line ->
                        line.substring(3).replace(run.holder.name(), "A     ").replaceAll("node-\\d", "B     "))
                .map(line -> line.replaceAll(" +/\\d+| term \\d+", "").stripTrailing() + "\n")
                .collect(Collectors.joining());
        synchronized (PAGE) {
            String page = Files.readString(PAGE);
            int from = page.indexOf(FENCE, page.indexOf("## " + heading)) + FENCE.length();
            int to = page.indexOf("```", from);
            if (Boolean.getBoolean("timelines.record")) {
                Files.writeString(PAGE, page.substring(0, from) + seen + page.substring(to));
            } else {
                assertThat(seen).isEqualTo(page.substring(from, to));
            }
        }
    }

    /** Writes a line for each event that is not routine, with the phase that it leads to. */
    private static final class Traced extends PostgresProtocol {
        private SimCalm run;
        private SimNode node;

        Traced(Lease lease, LockId leaseLock, DoubleSupplier random) {
            super(lease, leaseLock, random);
        }

        void follow(SimCalm run, SimNode node) {
            this.run = run;
            this.node = node;
        }

        @Override
        public List<Action> on(Event event, long now) {
            if (run == null) {
                return super.on(event, now);
            }
            Phase before = run.phase(node);
            boolean takesBack = !unconfirmed().isEmpty();
            List<Action> actions = super.on(event, now);
            Phase after = run.phase(node);
            String what = describe(event, actions, now);
            boolean isNews = takesBack || event instanceof Event.Connected || what.matches("hears (clean|free|back)");
            if (after != before
                    || (isNews && !what.isEmpty() && !what.matches("hears (beat|ask|run)|has no session"))) {
                String phase = after == before ? "" : after == null ? "no hold" : after.name();
                run.world.say(node.name(), String.format(Locale.ROOT, "%-40s %s", what, phase));
            }
            return actions;
        }

        private static String describe(Event event, List<Action> actions, long now) {
            for (Action action : actions) {
                if (action instanceof Action.Send send) {
                    return "sends " + send.request().getClass().getSimpleName();
                } else if (action instanceof Action.Grant grant) {
                    return String.format(
                            Locale.ROOT,
                            "hears mark, and must wait %.1f s",
                            Math.max(0, grant.startNotBefore() - now) / 1e9);
                } else if (action instanceof Action.Confirm) {
                    return "gets the reply: the hold is confirmed";
                }
            }
            if (event instanceof Event.Heard heard) {
                return "hears " + heard.payload().replaceFirst(" .*", "");
            } else if (event instanceof Event.Replied replied && replied.reply() instanceof Reply.Acquired got) {
                return got.locks().isEmpty() ? "does not get the lock" : "gets the lock";
            }
            return switch (event.getClass().getSimpleName()) {
                case "Replied" -> "gets the reply";
                case "Connected" -> "has a new session";
                case "Disconnected" -> "has no session";
                case "Overdue" -> "is too late to take the key back";
                case "Release" -> "releases the hold";
                default -> "";
            };
        }
    }
}
