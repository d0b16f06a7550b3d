package dev.highlander.explore;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Visits every state that can be reached, the nearest first, until one breaks a promise or there are no more. So it finds the
 * shortest way to a violation.
 *
 * <p>It keeps 64 bits of each state, and may therefore take two states for one. With ten million states, the odds of that are one
 * to several hundred thousand.
 *
 * @param <S> a state of the world
 */
@SuppressWarnings("OperatorPrecedence") // A hash is made of bits.
public final class Search<S> {
    /** The states, and the moves from one to the next. */
    public interface World<S> {
        /** The state in which everything begins. */
        S first();

        /** Passes each state that may follow {@code from} to {@code next}. */
        void next(S from, Next<S> next);

        /** Returns 64 bits that are equal for states that continue alike. */
        long print(S state);
    }

    /** Takes the states that follow. */
    @FunctionalInterface
    public interface Next<S> {
        /** {@code move} leads to {@code state}, which breaks a promise unless {@code violation} is null. */
        void is(int move, S state, @Nullable String violation);
    }

    /** Sees each step of a way. */
    @FunctionalInterface
    public interface Step<S> {
        /** {@code move} leaves {@code from} and leads to {@code to}. */
        void is(S from, int move, S to);
    }

    /**
     * The result of a search.
     *
     * @param states the number of different states
     * @param ways the number of moves from one state to another
     * @param depth the number of moves to the farthest state, or to the violation
     * @param violation the first promise that was broken, or null
     * @param moves the shortest way to it
     * @param seconds the time that it took
     */
    public record Result(
            int states, long ways, int depth, @Nullable String violation, List<Integer> moves, double seconds) {}

    private final World<S> world;
    private final ArrayDeque<S> frontier = new ArrayDeque<>();
    private long[] prints = new long[1 << 16];
    // The previous state of each state, and the move from it.
    private int[] parents = new int[1 << 14];
    private int[] moves = new int[1 << 14];
    private int states;
    private long ways;
    private int violator;
    private @Nullable String violation;

    private Search(World<S> world) {
        this.world = world;
    }

    /** Searches a world. */
    public static <S> Result in(World<S> world) {
        return new Search<>(world).run();
    }

    /** Follows a way from the first state on. */
    public static <S> void follow(World<S> world, List<Integer> moves, Step<S> step) {
        S from = world.first();
        for (int move : moves) {
            List<S> to = new ArrayList<>(1);
            world.next(from, (each, state, _) -> {
                if (each == move && to.isEmpty()) {
                    to.add(state);
                }
            });
            step.is(from, move, to.get(0));
            from = to.get(0);
        }
    }

    /** A hash of numbers. */
    public static long print(int[] numbers) {
        long hash = 0x9E3779B97F4A7C15L;
        for (int number : numbers) {
            hash = mix(hash ^ number);
        }
        return hash;
    }

    /** A hash of numbers. */
    public static long print(long[] numbers) {
        long hash = 0x9E3779B97F4A7C15L;
        for (long number : numbers) {
            hash = mix(hash ^ number);
        }
        return hash;
    }

    private static long mix(long bits) {
        long hash = bits * 0xBF58476D1CE4E5B9L;
        hash ^= hash >>> 29;
        hash *= 0x94D049BB133111EBL;
        return hash ^ hash >>> 32;
    }

    private Result run() {
        long began = System.nanoTime();
        meet(world.first(), -1, 0);
        int depth = 0;
        int lastOfLayer = 0;
        for (int present = 0; !frontier.isEmpty() && violation == null; present++) {
            if (present > lastOfLayer) {
                depth++;
                lastOfLayer = states - 1;
            }
            int parent = present;
            world.next(frontier.remove(), (move, state, broken) -> {
                ways++;
                boolean isNew = meet(state, parent, move);
                if (broken != null && violation == null) {
                    violation = broken;
                    violator = isNew ? states - 1 : remember(parent, move);
                }
            });
        }
        List<Integer> way = violation == null ? List.of() : way();
        return new Result(
                states,
                ways,
                violation == null ? depth : way.size(),
                violation,
                way,
                (System.nanoTime() - began) / 1e9);
    }

    /** Returns false if an equal state was met before. */
    private boolean meet(S state, int parent, int move) {
        long print = world.print(state);
        print = print == 0 ? 1 : print;
        int at = place(prints, print);
        if (prints[at] == print) {
            return false;
        }
        prints[at] = print;
        remember(parent, move);
        frontier.add(state);
        if (states > prints.length / 5 * 3) {
            long[] larger = new long[2 * prints.length];
            for (long one : prints) {
                if (one != 0) {
                    larger[place(larger, one)] = one;
                }
            }
            prints = larger;
        }
        return true;
    }

    private static int place(long[] prints, long print) {
        int mask = prints.length - 1;
        int at = (int) (print >>> 20) & mask;
        while (prints[at] != 0 && prints[at] != print) {
            at = (at + 1) & mask;
        }
        return at;
    }

    private int remember(int parent, int move) {
        if (states == parents.length) {
            parents = Arrays.copyOf(parents, 2 * states);
            moves = Arrays.copyOf(moves, 2 * states);
        }
        parents[states] = parent;
        moves[states] = move;
        return states++;
    }

    private List<Integer> way() {
        List<Integer> way = new ArrayList<>();
        for (int at = violator; parents[at] >= 0; at = parents[at]) {
            way.add(moves[at]);
        }
        Collections.reverse(way);
        return way;
    }
}
