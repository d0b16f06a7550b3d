package dev.highlander.jdbc.internal.loan;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WritingSqlTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT into a values (1)",
                "/* it's */ -- a\n update a set b = 1",
                "select ';'; truncate a",
                "merge into a using b on true when matched then delete",
                "with c as (update \"a\" set b = 1 returning b) select * from c",
                "with c as (select 1)\ndelete from a"
            })
    void a_write(String sql) {
        assertThat(WritingSql.writes(sql)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "select * from a for update",
                "with c as (select * from a for update) select max(updated) update from c",
                "select '; delete', \"; delete\", $a$ $$; delete $a$, E'\\'; delete' -- ; delete",
                "/* update a */ values (1)",
                "explain delete from a",
                "{call report()}"
            })
    void no_write(String sql) {
        assertThat(WritingSql.writes(sql)).isFalse();
    }

    @Test
    void a_long_text_does_not_overflow_the_stack() {
        String rows = "(1, 'a'), ".repeat(50_000) + "(2, E'" + "a\\n".repeat(50_000) + "')";

        assertThat(WritingSql.writes("with c as (values " + rows + ") insert into a table c"))
                .isTrue();
    }
}
