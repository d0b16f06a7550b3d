package dev.highlander.store.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Namespace;
import dev.highlander.store.memory.MemoryStore;
import dev.highlander.store.spi.Store;
import dev.highlander.time.Time;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The requests that a write needs. The contract covers the records themselves. */
final class ShelfTest {

    private static final String ID = UUID.randomUUID().toString();

    private final MemoryStore store = new MemoryStore();
    private final List<String> requests = new ArrayList<>();
    private final Shelf other = shelf(store);
    private final Shelf own = shelf((Store) Proxy.newProxyInstance(
            Store.class.getClassLoader(), new Class<?>[] {Store.class}, (self, method, arguments) -> {
                requests.add(method.getName());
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

    private static Shelf shelf(Store store) {
        return Shelf.jobs(() -> store, new Namespace("shop"), Time.system());
    }
}
