package dev.highlander.internal.shared;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Key;
import dev.highlander.lock.Namespace;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Nodes of different versions must find each other's transactions, so these numbers never change. */
class LockScopeTest {
    private static final LockScope SCOPE = new LockScope("postgres", new Namespace("shop"), "7 5");
    private static final Key KEY = Key.of("billing");

    @Test
    void the_marks_have_the_specified_format() {
        assertThat(SCOPE.keyMark(KEY)).isEqualTo(0x2187127294bbef0bL);
        assertThat(SCOPE.termMark(KEY, 7, new UUID(0, 1))).isEqualTo(0x5ae6b03978f1633dL);
        assertThat(SCOPE.workMark(KEY)).isEqualTo(0x0b89dc3cb1a7d2c3L);
        assertThat(SCOPE.entryMark(KEY, "3f 6a")).isEqualTo(0xb8170c9390722e27L);
        assertThat(SCOPE.nodeMark(new UUID(0, 1))).isEqualTo(0x650ae120af3f805dL);
    }

    @Test
    void keys_that_look_alike_have_one_mark() {
        assertThat(SCOPE.keyMark(Key.of("billing "))).isEqualTo(SCOPE.keyMark(KEY));
    }
}
