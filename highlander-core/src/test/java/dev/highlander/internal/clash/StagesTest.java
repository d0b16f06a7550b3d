package dev.highlander.internal.clash;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Key;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Namespace;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StagesTest {
    private static final Key ORDERS = Key.of("orders");

    private final Stages production = new Stages("shop", List.of("production", "eu"), "db/shop");

    /** Returns what production answers to an instance that starts after it. */
    private List<String> meet(Stages other, Key key) {
        production.claims(Set.of(ORDERS));
        List<String> answers = production.heard(other.claims(Set.of(key)).get(0));
        answers.forEach(answer -> assertThat(other.heard(answer)).isEmpty());
        return answers;
    }

    @Test
    void both_stages_learn_of_their_common_key() {
        Stages staging = new Stages("shop", List.of("staging"), "db/staging");

        meet(staging, ORDERS);

        assertThat(production.contestedKey()).contains(ORDERS);
        assertThat(staging.contestedKey()).contains(ORDERS);
        assertThat(meet(new Stages("shop", List.of(), "db/test"), ORDERS)).hasSize(1);
    }

    @Test
    void stages_clash_only_with_one_name_and_one_key_but_other_profiles_and_another_database() {
        assertThat(meet(new Stages("shop", List.of("eu", "production"), "replica/shop"), ORDERS))
                .isEmpty();
        assertThat(meet(new Stages("shop", List.of("worker"), "db/shop"), ORDERS))
                .isEmpty();
        assertThat(meet(new Stages("billing", List.of("staging"), "db/staging"), ORDERS))
                .isEmpty();
        assertThat(meet(new Stages("shop", List.of("staging"), "db/staging"), Key.of("mail")))
                .isEmpty();

        assertThat(production.contestedKey()).isEmpty();
    }

    @Test
    void a_key_is_introduced_once_for_each_connection_and_forgotten_when_it_is_closed() {
        Set<Key> keys =
                IntStream.range(0, 1000).mapToObj(i -> Key.of("key-" + i)).collect(Collectors.toSet());
        List<String> texts = production.claims(keys);
        assertThat(texts).allMatch(text -> text.length() <= Messages.MAX_LENGTH);
        assertThat(production.claims(keys)).isEmpty();

        production.disconnected();
        assertThat(production.claims(keys)).isEqualTo(texts);
        assertThat(meet(new Stages("shop", List.of("staging"), "db/staging"), Key.of("key-1")))
                .isEmpty();
    }

    /** Later versions must send the same words, or they would miss this one. */
    @Test
    void the_messages_have_only_hashes_and_the_check_of_applications_ignores_them() {
        List<String> texts = production.claims(Set.of(ORDERS));

        assertThat(texts).containsExactly("stage 273b481b0b7498df cb591fe3771fe911 d608fff05795202d");
        assertThat(production.heard("stage 273b481b0b7498df 0 0;stage;stage-later 273b481b0b7498df 0 0"))
                .containsExactly("stage-other 273b481b0b7498df cb591fe3771fe911 d608fff05795202d");
        Applications applications = new Applications("shop", new Namespace("default"));
        applications.heard(texts.get(0), Map.of("273b481b0b7498df", ORDERS), 0);
        assertThat(applications.take(0)).isEmpty();
    }
}
