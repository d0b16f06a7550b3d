package dev.highlander.internal.clash;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.clash.KeyOwners.Answer;
import dev.highlander.lock.Key;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KeyOwnersTest {
    private static final Key KEY = Key.of("clean up");

    private final KeyOwners orders = new KeyOwners("orders; eu", Map.of(KEY, "OrderJobs"));

    private List<Answer> heardBy(String application, String type) {
        return new KeyOwners(application, Map.of(KEY, type))
                .read(orders.answers(List.of(KEY)).getFirst());
    }

    @Test
    void a_holder_is_another_application_only_if_its_name_and_its_class_differ() {
        assertThat(heardBy("mail", "MailJobs")).containsExactly(new Answer(KEY, Optional.of("orders; eu")));
        assertThat(heardBy("mail", "OrderJobs")).containsExactly(new Answer(KEY, Optional.empty()));
        assertThat(heardBy("orders; eu", "MailJobs")).containsExactly(new Answer(KEY, Optional.empty()));
    }

    @Test
    void only_held_keys_with_a_name_and_a_class_count() {
        KeyOwners numeric = new KeyOwners("mail", Map.of(Key.number(7), "MailJobs"));

        assertThat(orders.answers(List.of(Key.of("other")))).isEmpty();
        assertThat(numeric.comparable(List.of(Key.number(7), KEY))).isEmpty();
        assertThat(orders.read("key-of other mail 0a;key-of clean+up mail")).isEmpty();
    }

    @Test
    void the_format_stays_readable_for_other_versions() {
        assertThat(KeyOwners.QUESTION).isEqualTo("whose-keys");
        assertThat(orders.answers(List.of(KEY))).containsExactly("key-of clean+up orders%3B+eu e4994f5a74317fc6");
    }
}
