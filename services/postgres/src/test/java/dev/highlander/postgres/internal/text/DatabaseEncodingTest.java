package dev.highlander.postgres.internal.text;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Texts as they are given to a database. */
final class DatabaseEncodingTest {
    @ParameterizedTest
    @ValueSource(strings = {"relay", "łódź", "naïve 東京 🗝", "back\\slash", "\\u0142", "\\\\u0142 $1", "~\u007f"})
    void any_text_is_written_in_ascii_and_read_again(String text) {
        DatabaseEncoding latin = new DatabaseEncoding(false);

        assertThat(US_ASCII.newEncoder().canEncode(latin.write(text))).isTrue();
        assertThat(latin.read(latin.write(text))).isEqualTo(text);
        assertThat(new DatabaseEncoding(true).write(text)).isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource({
        "wrocław-łódź-żółw-węzeł-, wrocław-łód..łw-węzeł-",
        "東京東京東京東京東京東京-, 東京東京東..東京東京-",
        "🗝🗝🗝🗝🗝🗝🗝🗝-, 🗝🗝..🗝🗝-",
        "the-mail-relay-of-the-orders-department-7d9f8b6c5d-abcde-relay, the-mail-relay-of-the-orders-department-7d9f8b6c5d-abcde-relay"
    })
    void the_name_of_a_session_keeps_the_end_by_which_nodes_differ(String node, String shown) {
        for (String end : new String[] {"1", "2"}) {
            String session = DatabaseEncoding.ofSession(node + end);

            assertThat(session).hasSizeLessThanOrEqualTo(63);
            assertThat(DatabaseEncoding.nodeOf(session)).isEqualTo(shown + end);
        }
    }
}
