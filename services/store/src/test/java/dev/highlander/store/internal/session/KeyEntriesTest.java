package dev.highlander.store.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.store.spi.Content;
import dev.highlander.store.spi.Item;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class KeyEntriesTest {
    private static final String NAME = "billing";

    private final KeyEntries entries = new KeyEntries();

    private static List<Item> born(String birth) {
        return List.of(new Item(NAME, birth, "1", new Content("", 0, 0, 0, Map.of())));
    }

    @Test
    void a_claimed_key_keeps_its_latest_identities_through_losses_of_its_entry() {
        entries.claim(1, NAME);
        for (String birth : List.of("a", "b", "c", "d", "e", "e")) {
            entries.listed(List.of(), "");
            entries.changed(born(birth), List.of(), "");
        }

        assertThat(entries.identitiesOf(NAME)).containsExactly("b ", "c ", "d ", "e ");
    }

    @Test
    void a_key_that_is_neither_claimed_nor_in_the_store_is_forgotten() {
        entries.listed(born("a"), "");
        entries.listed(List.of(), "");
        assertThat(entries.identitiesOf(NAME)).isEmpty();

        entries.claim(1, NAME);
        entries.listed(born("b"), "");
        entries.changed(List.of(), List.of(NAME), "");
        assertThat(entries.identitiesOf(NAME)).hasSize(1);
        entries.withdraw(1);
        assertThat(entries.identitiesOf(NAME)).isEmpty();
    }

    @Test
    void a_new_process_of_the_server_gives_each_entry_a_new_identity() {
        entries.listed(born("a"), "first");
        entries.changed(List.of(), List.of(), "");
        entries.changed(List.of(), List.of(), "second");

        assertThat(entries.identitiesOf(NAME)).containsExactly("a first", "a second");
    }
}
