package dev.highlander.internal.crypto;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Key;
import dev.highlander.lock.Namespace;
import org.junit.jupiter.api.Test;

class Sha256Test {
    private static String hash(Key key) {
        return Sha256.of(key, new Namespace("shop"));
    }

    /** With another hash, old and new nodes would not exclude each other. */
    @Test
    void each_kind_of_key_has_the_hash_of_the_stored_format() {
        assertThat(hash(Key.of("mail-relay")))
                .isEqualTo("b962b85bc9379c1fed746bd50542ef3d5fbb8fa3110809e389af7ed2ca275f89");
        assertThat(hash(Key.of("ma\u0308rz")))
                .isEqualTo("df94c8cde3cbce1a9322a21b94aab1ee1db5247c404dd151e845a94d971a03a2");
        assertThat(hash(new Key.Numbered(42)))
                .isEqualTo("1e8bcc9bb7bea1a3dd5ec7e9f67d4641fdeb2f6d083585bea4aa0e5e82b8281f");
        assertThat(hash(new Key.Paired(1, 2)))
                .isEqualTo("a3e11db95314bb8071a48d076aca3b7b147fa18c1166a307730fc41a8ee07d42");
    }
}
