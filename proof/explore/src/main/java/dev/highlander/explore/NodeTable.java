package dev.highlander.explore;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Maps the state of a node and an event to the next state. The real classes fill this table.
 *
 * <p>A node is never copied. To continue from a state, a new node repeats the shortest history that leads there. Each result is
 * kept, so it is computed once for all states of the whole in which it occurs. Where two histories lead to states that look the
 * same, both are followed, and must continue alike.
 *
 * @param <N> a node
 * @param <E> an event
 * @param <O> what a node does at an event. Compared by {@code equals}
 * @param <V> what others need to know of a node in a state
 */
public final class NodeTable<N, E, O, V> {
    /** Creates, drives and describes the real nodes. */
    public interface Model<N, E, O, V> {
        /** Creates a node in one of the first states. Each first state may be another kind of node. */
        N create(int first);

        /** Lets something happen to a node, and returns what it does. */
        O on(N node, E event);

        /** Returns the facts about a node that others need to know. */
        V view(N node);

        /** Returns the state of a node. Two nodes with equal images continue alike. */
        byte[] image(N node);
    }

    /** The next state, and what the node did. */
    public record Step<O>(int next, O output) {}

    private record History<E>(int before, E event) {}

    private final Model<N, E, O, V> model;
    private final Map<Image.Bytes, Integer> numbers = new HashMap<>();
    private final List<V> views = new ArrayList<>();
    private final List<@Nullable History<E>> histories = new ArrayList<>();
    /** Another history that leads to the same state, if one is known. */
    private final List<@Nullable History<E>> others = new ArrayList<>();
    /** The known steps from each state. */
    private final List<Map<E, Step<O>>> steps = new ArrayList<>();

    /** The first states have the numbers from 0 on, and must differ. */
    public NodeTable(Model<N, E, O, V> model, int firsts) {
        this.model = model;
        for (int first = 0; first < firsts; first++) {
            if (number(model.create(first), null) != first) {
                throw new IllegalArgumentException("Two of the first nodes have the same image.");
            }
        }
    }

    /** The number of states. */
    public int size() {
        return views.size();
    }

    /** Returns the view of a node in the given state. */
    public V view(int state) {
        return views.get(state);
    }

    /** Returns a new node in the given state. */
    public N node(int state) {
        return recreate(state, histories.get(state));
    }

    /** Returns the step that a node in the given state makes at an event. */
    public Step<O> step(int state, E event) {
        Step<O> known = steps.get(state).get(event);
        if (known != null) {
            return known;
        }
        History<E> history = new History<>(state, event);
        Step<O> step = after(state, histories.get(state), history);
        History<E> other = others.get(state);
        if (other != null) {
            Step<O> same = after(state, other, history);
            if (!same.equals(step)) {
                throw new AssertionError("Two nodes that look the same do different things at " + event + ": " + step
                        + " after " + eventsOf(histories.get(state)) + ", and " + same + " after " + eventsOf(other)
                        + ". Something is missing in their images.");
            }
        }
        steps.get(state).put(event, step);
        return step;
    }

    private Step<O> after(int state, @Nullable History<E> last, History<E> next) {
        N node = recreate(state, last);
        O output = model.on(node, next.event);
        return new Step<>(number(node, next), output);
    }

    private N recreate(int state, @Nullable History<E> last) {
        int first = state;
        for (History<E> each = last; each != null; each = histories.get(first)) {
            first = each.before;
        }
        N node = model.create(first);
        for (E event : eventsOf(last)) {
            model.on(node, event);
        }
        return node;
    }

    private List<E> eventsOf(@Nullable History<E> last) {
        List<E> way = new ArrayList<>();
        for (History<E> each = last; each != null; each = histories.get(each.before)) {
            way.add(each.event);
        }
        Collections.reverse(way);
        return way;
    }

    private int number(N node, @Nullable History<E> history) {
        Image.Bytes image = new Image.Bytes(model.image(node));
        Integer known = numbers.putIfAbsent(image, views.size());
        if (known != null) {
            if (history != null && !history.equals(histories.get(known))) {
                others.set(known, history);
            }
            return known;
        }
        views.add(model.view(node));
        histories.add(history);
        others.add(null);
        steps.add(new HashMap<>());
        return views.size() - 1;
    }
}
