package dev.highlander.explore;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Gives equal objects the same number, so that a state consists of numbers. */
public final class Numbers<T> {
    private final Map<T, Integer> numbers = new HashMap<>();
    private final List<T> all = new ArrayList<>();

    /** Nothing has a number yet. */
    public Numbers() {}

    /** The number of an object. The first one has 0. */
    public int of(T one) {
        Integer known = numbers.putIfAbsent(one, all.size());
        if (known != null) {
            return known;
        }
        all.add(one);
        return all.size() - 1;
    }

    /** The object that has this number. */
    public T get(int number) {
        return all.get(number);
    }

    /** How many objects have a number. */
    public int size() {
        return all.size();
    }
}
