package dev.highlander.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory.Entry;
import dev.highlander.lock.KeyDirectory.State;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class KeyListTest {
    @Test
    void a_key_with_a_blank_at_its_end_is_shown_once() {
        Entry waits = entry("job", "new", "third");
        Entry runs = entry("job ", "old", "new");
        Entry other = entry("other", "new");

        assertThat(KeyList.withoutLookAlikes(List.of(other, waits, runs)))
                .containsExactly(entry("job ", "old", "third", "new"), other);
        assertThat(KeyList.withoutLookAlikes(List.of(entry("job", "new"), entry("job ", "new", "old"))))
                .containsExactly(entry("job", "new", "old"));
    }

    private static Entry entry(String key, String node, String... waiting) {
        Holder holder = new Holder(node, Optional.empty(), OptionalLong.empty(), Optional.empty());
        return new Entry(Key.of(key), State.RUNNING, Optional.of(holder), Optional.of(List.of(waiting)));
    }
}
