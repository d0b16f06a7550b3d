package dev.highlander.internal.lifeline;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.lifeline.Certificates.Action;
import dev.highlander.internal.lifeline.Certificates.Event;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Each kill ends in a certificate, in every order of the events around it. A holder with two connections reads its challenges
 * late or never, for up to four turns. Then its kernel closes its sockets one by one, and resets those with an unread
 * challenge. Answers and ends may overtake those of the other connection. No time passes while the kernel closes.
 *
 * <p>{@code CertificateExplorationTest} shows the reverse: no certificate without a death.
 */
@Tag("slow")
class KillExplorationTest {
    private static final long LEASE = 100_000;
    private static final int TURNS = 4;
    /** Each order of this many events is tried. The remaining events then come in one fixed order. */
    private static final int DEPTH = Integer.getInteger("cert.steps", 8);

    private static final Announcement HOLDER =
            new Announcement(ProcessInstanceId.random(), ListenAddress.parse("10.0.0.1:7000"));
    private static final InetSocketAddress HERE = new InetSocketAddress("10.0.0.9", 40_000);
    private static final byte[] NONCE = new byte[LifelineProof.NONCE];
    private static final byte[] ANSWER = LifelineProof.answer(
            HOLDER.process(), LifelineProof.socket(HOLDER.at()), HERE, LifelineProof.challenge(NONCE));

    private record Move(String name, Runnable effect) {}

    /** The holder's end of a connection. */
    private static final class Socket {
        private final Queue<Event> onTheWay = new ArrayDeque<>();
        private boolean open;
        private boolean unread;
    }

    private static final class World {
        private final Certificates certificates;
        private final Map<Long, Socket> sockets = new TreeMap<>();
        private final List<String> history = new ArrayList<>();
        private boolean dying;
        private boolean listens = true;
        private long now;

        World(CertificateRules rules) {
            certificates = new Certificates(rules, LEASE, () -> NONCE);
            on(new Event.Watch(Set.of(HOLDER)));
            for (long number = 1; number <= 2; number++) {
                on(sockets.get(number).onTheWay.remove());
                sockets.get(number).unread = false;
                on(new Event.Answered(number, ANSWER));
            }
        }

        private void on(Event event) {
            certificates.on(event, now).forEach(this::carryOut);
            certificates.on(new Event.Wake(), now).forEach(this::carryOut);
        }

        private void carryOut(Action action) {
            if (action instanceof Action.Dial dial) {
                long number = dial.connection();
                Socket socket = new Socket();
                socket.open = listens;
                socket.onTheWay.add(listens ? new Event.Connected(number, HERE) : new Event.Refused(number));
                sockets.put(number, socket);
            } else if (action instanceof Action.Challenge challenge) {
                sockets.get(challenge.connection()).unread = true;
            } else if (action instanceof Action.HangUp hangUp) {
                sockets.remove(hangUp.connection());
            }
        }

        List<Move> moves() {
            List<Move> moves = new ArrayList<>();
            if (listens) {
                moves.add(new Move("closes its listener", () -> {
                    dying = true;
                    listens = false;
                }));
            }
            sockets.forEach((number, socket) -> {
                if (!socket.onTheWay.isEmpty()) {
                    moves.add(new Move("arrives on " + number, () -> on(socket.onTheWay.remove())));
                }
                if (socket.open) {
                    moves.add(new Move("closes " + number, () -> {
                        dying = true;
                        socket.open = false;
                        socket.onTheWay.add(new Event.Ended(number, !socket.unread));
                    }));
                }
                if (socket.unread && !dying) {
                    moves.add(new Move("answers on " + number, () -> {
                        socket.unread = false;
                        socket.onTheWay.add(new Event.Answered(number, ANSWER));
                    }));
                }
            });
            if (!dying && now < TURNS * LEASE / 5) {
                moves.add(new Move("a turn passes", () -> pass(LEASE / 5)));
            }
            return moves;
        }

        private void pass(long time) {
            now += time;
            on(new Event.Wake());
        }

        void make(int choice) {
            Move move = moves().get(choice);
            history.add(move.name);
            move.effect.run();
        }

        /** Completes the death, and allows the standby one more dial after a thousandth of a lease. */
        boolean endsInACertificate() {
            for (int i = 0; i < 2; i++) {
                while (!moves().isEmpty()) {
                    make(0);
                }
                pass(LEASE / 1000);
            }
            return certificates.isCertified(HOLDER.process());
        }
    }

    /** Returns the events of a kill that begins with these choices and gives no certificate; none if there is no such kill. */
    private static List<String> unprovenKill(CertificateRules rules, List<Integer> choices) {
        World world = new World(rules);
        choices.forEach(world::make);
        boolean goesOn = choices.size() < DEPTH && !world.certificates.isCertified(HOLDER.process());
        int next = goesOn ? world.moves().size() : 0;
        List<String> found = next > 0 || world.endsInACertificate() ? List.of() : world.history;
        for (int i = 0; i < next && found.isEmpty(); i++) {
            found = unprovenKill(
                    rules, Stream.concat(choices.stream(), Stream.of(i)).toList());
        }
        return found;
    }

    @Test
    void each_kill_ends_in_a_certificate() {
        assertThat(unprovenKill(new CertificateRules(), List.of())).isEmpty();
    }

    @Test
    void a_standby_that_challenges_while_the_other_connection_is_unanswered_misses_a_kill() {
        CertificateRules mutant = new CertificateRules() {
            @Override
            public boolean mayChallenge(boolean otherIsUnanswered) {
                return true;
            }
        };

        assertThat(unprovenKill(mutant, List.of())).isNotEmpty();
    }

    @Test
    void a_standby_that_challenges_right_after_the_other_connection_has_ended_misses_a_kill() {
        CertificateRules mutant = new CertificateRules() {
            @Override
            public long quietAfterEnd(long leaseNanos) {
                return 0;
            }
        };

        assertThat(unprovenKill(mutant, List.of())).isNotEmpty();
    }
}
