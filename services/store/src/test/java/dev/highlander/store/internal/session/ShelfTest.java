package dev.highlander.store.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.shared.ComparingStore;
import dev.highlander.internal.shared.ConditionalReads;
import dev.highlander.lock.Namespace;
import dev.highlander.store.memory.MemoryStore;
import dev.highlander.store.spi.Item;
import dev.highlander.store.spi.Store;
import dev.highlander.time.Time;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The requests that a write needs. The contract covers the records themselves. */
final class ShelfTest {

    private static final String ID = UUID.randomUUID().toString();

    private final MemoryStore store = new MemoryStore();
    private final List<String> requests = new ArrayList<>();
    private final Shelf other = shelf(store);
    private final Shelf own = shelf((Store) Proxy.newProxyInstance(
            Store.class.getClassLoader(),
            new Class<?>[] {Store.class, ComparingStore.class},
            (self, method, arguments) -> {
                requests.add(method.getName());
                if (method.getName().equals("unchanged")) {
                    return store.list((String) arguments[0]).stream()
                            .filter(item -> item.version().equals(((Map<?, ?>) arguments[1]).get(item.name())))
                            .map(Item::name)
                            .collect(Collectors.toSet());
                }
                return method.invoke(store, arguments);
            }));

    @Test
    void a_node_does_not_read_what_it_has_just_written() {
        assertThat(own.replace(ID, "", "one")).isTrue();
        assertThat(own.replace(ID, "one", "two")).isTrue();
        assertThat(own.replace(ID, "two", "")).isTrue();

        assertThat(requests).containsExactly("read", "create", "replace", "delete");
    }

    @Test
    void only_the_stored_text_decides_whoever_has_written_it() {
        assertThat(own.replace(ID, "", "one")).isTrue();
        assertThat(own.replace(ID, "wrong", "two")).isFalse();

        assertThat(other.replace(ID, "one", "one")).isTrue();
        assertThat(own.replace(ID, "one", "two")).isTrue();

        assertThat(other.replace(ID, "two", "three")).isTrue();
        assertThat(own.replace(ID, "two", "four")).isFalse();
    }

    @Test
    void a_standby_only_compares_the_record_of_a_long_run() {
        other.put(ID, "running");
        for (int i = 0; i < 3; i++) {
            assertThat(ConditionalReads.read(own, Map.of(ID, "running"))).containsEntry(ID, "running");
        }
        other.put(ID, "done");

        assertThat(ConditionalReads.read(own, Map.of(ID, "running"))).containsEntry(ID, "done");
        assertThat(requests).containsExactly("read", "unchanged", "unchanged", "unchanged", "read");
    }

    @Test
    void a_list_is_fetched_only_if_it_is_cheaper_than_single_reads() {
        List<String> ids =
                Stream.generate(() -> UUID.randomUUID().toString()).limit(200).toList();
        ids.forEach(id -> other.put(id, "text"));

        assertThat(own.read(ids.subList(0, 5))).hasSize(5);
        assertThat(requests).as("the size of the shelf is unknown").containsOnlyOnce("list");
        assertThat(own.read(ids.subList(0, 5))).hasSize(5);
        assertThat(requests).containsOnlyOnce("list");
        requests.clear();
        assertThat(own.read(ids.subList(0, 50))).hasSize(50);
        assertThat(requests).doesNotContain("read");
    }

    private static Shelf shelf(Store store) {
        return Shelf.jobs(() -> store, new Namespace("shop"), Time.system());
    }
}
