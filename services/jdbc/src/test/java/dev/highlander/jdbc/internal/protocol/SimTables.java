package dev.highlander.jdbc.internal.protocol;

import dev.highlander.explore.SimJudge;
import dev.highlander.jdbc.internal.protocol.Reply.NodeRow;
import dev.highlander.jdbc.internal.protocol.Reply.TermRow;
import dev.highlander.jdbc.internal.protocol.Reply.TextRow;
import dev.highlander.jdbc.internal.protocol.Request.Tokens;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The tables as far as their statements go, with the history that a failover needs. */
final class SimTables {
    static final String NOBODY = "-";
    private static final int HISTORY = 200;

    private final Mistakes rules;
    private final boolean returns;
    private final long longestLease;
    private final SimJudge judge;
    private final Deque<State> history = new ArrayDeque<>();
    private State state = new State(0, Map.of(), Map.of(), NOBODY, Set.of());
    private int starts = 1;
    /** A failover loses none of these, so a text may outlive the term that it is about. */
    private final List<TextRow> texts = new ArrayList<>();

    /** The beats that any server has ever shown, by life. */
    private final Map<String, Set<Long>> beats = new HashMap<>();
    /** The last rows of the server before the present one. */
    private State former = state;

    private long firstToken;
    private int certified;

    record KeyRow(String holder, long token) {}

    /** All rows since a commit, and the lives whose rows were deleted. */
    record State(
            long committed,
            Map<String, NodeRow> nodes,
            Map<String, KeyRow> keys,
            String settled,
            Set<String> deleted,
            Map<String, TermRow> terms) {
        State(
                long committed,
                Map<String, NodeRow> nodes,
                Map<String, KeyRow> keys,
                String settled,
                Set<String> deleted) {
            this(committed, nodes, keys, settled, deleted, Map.of());
        }
    }

    SimTables(Mistakes rules, boolean returns, long longestLease, SimJudge judge) {
        this.rules = rules;
        this.returns = returns;
        this.longestLease = longestLease;
        this.judge = judge;
    }

    /** The server has started so often, and has these rows. */
    void become(State rows, int times) {
        state = rows;
        starts = times;
    }

    /** Somebody has raised the tokens above all clocks. A token that a failover has lost is then given again. */
    void raiseTokens() {
        firstToken = Long.MAX_VALUE / 2;
    }

    void stopRaisingTokens() {
        firstToken = 0;
    }

    /** How many terms were freed by a certificate. */
    int certified() {
        return certified;
    }

    State state() {
        return state;
    }

    String incarnation() {
        return "server-" + (returns ? starts % 2 : rules.serverHasANewNameAfterEachStart() ? starts : 1);
    }

    /** Another server takes over, or the same one with an old copy of its disk. It lacks the commits of the last while. */
    void failOver(long now, long lost) {
        starts++;
        former = state;
        while (history.size() > 1 && state.committed > now - lost) {
            state = history.removeLast();
        }
    }

    /** Somebody replaces all rows while the server runs. */
    void restore(State dump) {
        state = dump;
    }

    /** The rows of nodes as a statement sees them that begins now and then waits for a lock. */
    Set<String> lives() {
        return state.nodes.keySet();
    }

    int starts() {
        return starts;
    }

    Reply execute(Request request, Set<String> livesAtItsBegin, long now) {
        return execute(request, livesAtItsBegin, now, null);
    }

    /** The statements of a portable node have a {@code literal} in place of the server's incarnation. */
    Reply execute(Request request, Set<String> livesAtItsBegin, long now, @Nullable String literal) {
        String here = literal == null ? incarnation() : literal;
        if (request instanceof Request.ReadServer) {
            return new Reply.ServerRead(new Server(
                    here,
                    state.settled,
                    longestLease,
                    literal != null || (returns && rules.knowsThatNamesComeBack()),
                    false));
        } else if (request instanceof Request.Enter enter) {
            if (state.deleted.contains(enter.life())) {
                judge.violated("a run that was deleted has its row again");
            }
            put(now, new NodeRow(enter.life(), 0, 0, longestLease));
            return new Reply.Rows(1);
        } else if (request instanceof Request.Beat beat) {
            NodeRow row = state.nodes.get(beat.life());
            if (row == null
                    || row.beat() > beat.number()
                    || (row.beat() < beat.lowestBeat() && rules.beatComparesTheOwnBeat())
                    || (rules.beatNamesTheServer() && !beat.incarnation().equals(here))) {
                return new Reply.Rows(0);
            }
            long next = rules.beatIsAboveAllThatWereSent() || beat.lowestBeat() > 0 ? beat.number() : row.beat() + 1;
            if (!beats.computeIfAbsent(row.life(), first -> new HashSet<>()).add(next)) {
                judge.violated("a beat is written twice, so a watcher may fence a living node");
            }
            put(now, new NodeRow(row.life(), next, beat.freed(), row.lease()));
            return new Reply.Rows(1);
        } else if (request instanceof Request.Poll) {
            return new Reply.Nodes(state.nodes.values().stream().toList(), texts.size());
        } else if (request instanceof Request.Fence fence) {
            NodeRow row = state.nodes.get(fence.life());
            boolean stands = row != null && (row.beat() == fence.beat() || !rules.fenceComparesTheBeat());
            return stands ? delete(now, fence.life()) : new Reply.Rows(0);
        } else if (request instanceof Request.Leave leave) {
            Reply deleted = delete(now, leave.life());
            if (deleted.equals(new Reply.Rows(1))) {
                own(state, leave.life()).forEach((key, token) -> put(now, key, new KeyRow(NOBODY, token)));
            }
            return deleted;
        } else if (request instanceof Request.CreateAndFindFree find) {
            return find(now, find);
        } else if (request instanceof Request.Take take) {
            return take(now, take, livesAtItsBegin, here);
        } else if (request instanceof Request.Release release) {
            release.keys().forEach((key, token) -> {
                KeyRow row = state.keys.get(key);
                if (row != null
                        && row.holder.equals(release.life())
                        && (row.token == token || !rules.releaseComparesTheToken())) {
                    put(now, key, new KeyRow(NOBODY, row.token));
                }
            });
            return new Reply.Rows(1);
        } else if (request instanceof Request.Announce announce) {
            Map<String, TermRow> terms = new HashMap<>(state.terms);
            announce.keys()
                    .forEach((key, token) -> terms.put(key, new TermRow(announce.life(), token, announce.processes())));
            commit(new State(now, state.nodes, state.keys, state.settled, state.deleted, terms));
            return new Reply.Rows(1);
        } else if (request instanceof Request.ReadTerms read) {
            return readTerms(read);
        } else if (request instanceof Request.Free free) {
            return free(now, free);
        } else if (request instanceof Request.Count count) {
            return new Reply.Rows(own(state, count.life()).size());
        } else if (request instanceof Request.ReadOwn own) {
            return new Reply.Keys(
                    own.incarnation().equals(here) || !rules.readOfKeysNamesTheServer()
                            ? own(state, own.life())
                            : Map.of());
        } else if (request instanceof Request.Say say) {
            say.texts().forEach((number, text) -> texts.add(new TextRow(say.sender(), number, text)));
            return new Reply.Rows(say.texts().size());
        } else if (request instanceof Request.Hear) {
            return new Reply.Texts(texts.stream()
                    .sorted(Comparator.comparing(TextRow::sender).thenComparingLong(TextRow::number))
                    .toList());
        } else if (request instanceof Request.Forget forget) {
            texts.removeIf(row -> row.sender().equals(forget.sender()) && row.number() <= forget.upTo());
            return new Reply.Rows(1);
        } else if (request instanceof Request.Settle settle) {
            if (settle.incarnation().equals(here)) {
                commit(new State(now, state.nodes, state.keys, settle.incarnation(), state.deleted, state.terms));
            }
            return new Reply.Rows(1);
        }
        return new Reply.Held(Optional.empty());
    }

    /** The former server confirms no write, but it may still answer a read. */
    Reply readOnFormerServer(Request.ReadOwn own) {
        return new Reply.Keys(rules.readOfKeysNamesTheServer() ? Map.of() : own(former, own.life()));
    }

    Map<String, Long> keysOf(String life) {
        return own(state, life);
    }

    private Reply readTerms(Request.ReadTerms read) {
        Map<String, TermRow> terms = new TreeMap<>();
        for (String key : read.keys()) {
            TermRow term = state.terms.get(key);
            KeyRow row = state.keys.get(key);
            if (term != null && row != null && !rules.announcementNamesItsTerm()) {
                terms.put(key, new TermRow(row.holder, row.token, term.processes()));
            } else if (term != null && new KeyRow(term.life(), term.token()).equals(row)) {
                terms.put(key, term);
            }
        }
        return new Reply.Terms(terms);
    }

    private Reply free(long now, Request.Free free) {
        if (!rules.certificateLeavesTheRun()) {
            return delete(now, free.life());
        }
        free.keys().forEach((key, token) -> {
            KeyRow row = state.keys.get(key);
            if (row != null
                    && (row.holder.equals(free.life()) || !rules.freeComparesTheHolder())
                    && (row.token == token || !rules.freeComparesTheToken())) {
                certified += state.nodes.containsKey(row.holder) ? 1 : 0;
                put(now, key, new KeyRow(NOBODY, row.token));
            }
        });
        return new Reply.Rows(1);
    }

    private Reply find(long now, Request.CreateAndFindFree find) {
        Map<String, Long> free = new TreeMap<>();
        Map<String, Reply.HeldRow> named = new TreeMap<>();
        Set<String> created = new TreeSet<>();
        for (String key : find.keys().keySet()) {
            if (!state.keys.containsKey(key)) {
                created.add(key);
                put(now, key, new KeyRow(NOBODY, firstToken));
            }
            KeyRow row = state.keys.get(key);
            if (!row.holder.equals(NOBODY) && rules.takesOnlyFreeKeys()) {
                named.put(key, new Reply.HeldRow(row.holder, row.token));
            }
            if (!state.nodes.containsKey(row.holder) || !rules.takesOnlyFreeKeys()) {
                free.put(key, row.token);
            }
        }
        return new Reply.Keys(free, named, created);
    }

    private Reply take(long now, Request.Take take, Set<String> livesAtItsBegin, String here) {
        Map<String, Long> taken = new TreeMap<>();
        NodeRow own = state.nodes.get(take.life());
        boolean hasGoneBack = own != null && own.beat() < take.lowestBeat() && rules.takeComparesTheOwnBeat();
        for (Map.Entry<String, Tokens> each : take.keys().entrySet()) {
            KeyRow row = state.keys.get(each.getKey());
            if (row != null
                    && (row.token == each.getValue().seen() || !rules.takeComparesTheToken())
                    && (!livesAtItsBegin.contains(row.holder) || !rules.takesOnlyFreeKeys())
                    && livesAtItsBegin.contains(take.life())
                    && !hasGoneBack
                    && (take.incarnation().equals(here) || !rules.takeNamesTheServer())) {
                put(now, each.getKey(), new KeyRow(take.life(), each.getValue().next()));
                taken.put(each.getKey(), each.getValue().next());
            }
        }
        if (!taken.isEmpty()) { // then the node reads which keys it has, and sees those of an earlier take too
            own(state, take.life()).forEach((key, token) -> {
                if (take.keys().containsKey(key) && take.keys().get(key).next() == token) {
                    taken.put(key, token);
                }
            });
        }
        return new Reply.Keys(taken);
    }

    private static Map<String, Long> own(State state, String life) {
        Map<String, Long> own = new TreeMap<>();
        state.keys.forEach((key, row) -> {
            if (row.holder.equals(life)) {
                own.put(key, row.token);
            }
        });
        return own;
    }

    private void put(long now, NodeRow row) {
        Map<String, NodeRow> nodes = new HashMap<>(state.nodes);
        nodes.put(row.life(), row);
        commit(new State(now, nodes, state.keys, state.settled, state.deleted, state.terms));
    }

    private void put(long now, String key, KeyRow row) {
        Map<String, KeyRow> keys = new HashMap<>(state.keys);
        keys.put(key, row);
        commit(new State(now, state.nodes, keys, state.settled, state.deleted, state.terms));
    }

    private Reply delete(long now, String life) {
        if (!state.nodes.containsKey(life)) {
            return new Reply.Rows(0);
        }
        Map<String, NodeRow> nodes = new HashMap<>(state.nodes);
        nodes.remove(life);
        Set<String> deleted = new HashSet<>(state.deleted);
        deleted.add(life);
        commit(new State(now, nodes, state.keys, state.settled, deleted, state.terms));
        return new Reply.Rows(1);
    }

    private void commit(State next) {
        history.addLast(state);
        if (history.size() > HISTORY) {
            history.removeFirst();
        }
        state = next;
    }
}
