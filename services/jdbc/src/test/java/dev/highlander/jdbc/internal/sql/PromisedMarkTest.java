package dev.highlander.jdbc.internal.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Namespace;
import org.junit.jupiter.api.Test;

/** Nodes decide by the id of a life whether its node obeys reservations. Never change its form. */
class PromisedMarkTest {
    @Test
    void the_id_of_a_life_has_the_namespace_and_the_mark() {
        assertThat(LifeId.random(new Namespace("default"))).matches("58d64e88-....-8...-c...-....0be75a11");
        assertThat(LifeId.isMarked("58d64e88-4455-8677-c899-aabb0be75a11")).isTrue();
    }
}
