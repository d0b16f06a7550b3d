package dev.highlander.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KeyTest {
    @Test
    void a_key_is_read_as_it_is_written() {
        List<Key> keys = List.of(
                Key.of("mail-relay"),
                Key.of("a b:c/ü→🚚"),
                Key.of("1"),
                Key.of("1:2"),
                Key.number(0),
                Key.number(Long.MIN_VALUE),
                Key.number(Long.MAX_VALUE),
                Key.pair(0, 0),
                Key.pair(Integer.MIN_VALUE, Integer.MAX_VALUE));
        for (Key key : keys) {
            assertThat(Key.parse(key.toString())).isEqualTo(key);
        }
        assertThat(Key.number(-42)).hasToString("#-42");
        assertThat(Key.pair(1, -2)).hasToString("#1:-2");
        assertThat(Key.parse("#42")).isEqualTo(Key.number(42)).isNotEqualTo(Key.of("42"));
    }

    /** Computed with {@code printf '%s\0%s' NAMESPACE TEXT | sha256sum}; if this fails, do not change the numbers. */
    @Test
    void the_hash_of_a_key_never_changes() {
        assertThat(hash("default", "mail-relay")).isEqualTo(0x038e89c2ecadc62dL);
        assertThat(hash("default", "a")).isEqualTo(0xc004033e982d5965L);
        assertThat(hash("billing", "mail-relay")).isEqualTo(0xeb6483ead95c5d5eL);
        assertThat(hash("billing", "Übertrag → 🚚")).isEqualTo(0x51b03da5f1968d0aL);
        assertThat(hash("a", "bc")).isEqualTo(0x40bb547d936bbd31L);
        assertThat(hash("ab", "c")).isEqualTo(0x6c032e631d39a14dL);
        assertThat(Namespace.DEFAULT.name()).isEqualTo("default");
    }

    private static long hash(String namespace, String text) {
        return new Key.Named(text).hash(new Namespace(namespace));
    }

    @Test
    void keys_that_look_alike_have_one_normal_form() {
        assertThat(List.of(
                        "caf\u00e9 relay",
                        " caf\u00e9 relay ",
                        "caf\u00e9\u00a0relay",
                        "caf\u00e9\u3000 \u2800relay\u2028",
                        "cafe\u0301 relay",
                        "caf\u200be\u200b\u0301 re\u00adlay\ufeff",
                        "\u2066caf\u00e9\u2069 \u200drelay\ufe0f"))
                .allSatisfy(text -> assertThat(Key.of(text).normal()).isEqualTo(Key.of("caf\u00e9 relay")));
    }

    @Test
    void a_text_that_looks_like_a_number_excludes_that_number() {
        assertThat(Key.of(" #42").normal()).isEqualTo(Key.number(42));
        assertThat(Key.of("\u200b#1:2").normal()).isEqualTo(Key.pair(1, 2));
    }

    @Test
    void a_text_that_looks_like_no_key_is_its_own_normal_form() {
        for (String text : List.of("\u200b", " #x", "\u0958".repeat(66))) {
            assertThat(Key.of(text).normal()).isEqualTo(Key.of(text));
        }
    }

    @Test
    void what_can_be_told_apart_by_looking_stays_apart() {
        for (String text : List.of("mail-relay", "Mail-Relay", "mail relay", "mailrelay", "m\u00e4il relay")) {
            assertThat(Key.of(text).normal()).isEqualTo(Key.of(text));
        }
        assertThat(Key.number(42).normal()).isEqualTo(Key.number(42));
    }

    @Test
    void a_normal_form_is_its_own() {
        String[] parts = {
            "a", "e\u0301", " ", "\u00a0", "\u200b", "\u200d", "\ufe0f", "\u0301", "#", "\u212b", "\u0645", "\u2764"
        };
        Random random = new Random(1);
        int texts = Boolean.getBoolean("highlander.thorough") ? 20_000 : 2_000;
        for (int i = 0; i < texts; i++) {
            StringBuilder text = new StringBuilder("\u200b");
            for (int n = random.nextInt(8); n >= 0; n--) {
                text.append(parts[random.nextInt(parts.length)]);
            }
            Key normal = Key.of(text.toString()).normal();
            assertThat(normal.normal()).as("%s", text.chars().boxed().toList()).isEqualTo(normal);
        }
    }

    @Test
    void a_name_that_only_looks_like_another_is_refused() {
        LookAlikes.refuse("namespace", "orders");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> LookAlikes.refuse("namespace", "orders\u200b"))
                .withMessageStartingWith("The namespace \"orders\u200b\" looks like \"orders\"");
    }

    @Test
    void a_text_as_long_as_allowed_is_taken_and_one_byte_more_is_not() {
        assertThat(Key.of("x".repeat(Key.MAX_BYTES))).hasToString("x".repeat(200));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Key.of("ü".repeat(100) + "x"))
                .withMessage("The key \"üüüüüüüüüüüüüüüüüüüü...\" has 201 bytes. Use at most 200 bytes of UTF-8.");
    }

    @Test
    void a_bad_text_is_refused_with_its_remedy() {
        assertThatIllegalArgumentException().isThrownBy(() -> Key.of(" ")).withMessageContainingAll("key", "empty");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Key.of("a\u0000b"))
                .withMessageContainingAll("U+0000", "position 1");
        assertThatIllegalArgumentException().isThrownBy(() -> Key.of("a\ud800")).withMessageContaining("surrogate");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Key.of("#1"))
                .withMessageContainingAll("\"#1\"", "Key.parse");
    }

    @Test
    void what_is_no_number_is_refused_with_its_remedy() {
        for (String text :
                List.of("#", "#x", "#1.5", "#1:", "#:1", "#1:2:3", "# 1", "#9223372036854775808", "#2147483648:0")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> Key.parse(text))
                    .withMessageContainingAll(text, "#N:M");
        }
    }
}
