package dev.highlander.internal.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class SpellingSuggestionTest {
    @Test
    void the_nearest_is_found_only_where_it_is_near() {
        Set<String> names = Set.of("lease", "local", "key");

        assertThat(SpellingSuggestion.of("leas", names)).contains("lease");
        assertThat(SpellingSuggestion.of("lcoal", names)).contains("local");
        assertThat(SpellingSuggestion.of("locale", names)).contains("local");
        assertThat(SpellingSuggestion.of("kye", names)).contains("key");
        assertThat(SpellingSuggestion.of("eky", names)).contains("key");
        assertThat(SpellingSuggestion.of("yek", names)).isEmpty();
        assertThat(SpellingSuggestion.distance("kitten", "sitting")).isEqualTo(3);
    }
}
