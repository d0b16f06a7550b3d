package dev.highlander.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.WhenStuck;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DebuggerTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            REPORT | -agentlib:jdwp=transport=dt_socket,address=127.0.0.1:51234,suspend=y,server=n
            REPORT | -agentlib:jdwp=transport=dt_socket,suspend=y,address=localhost:51234
            REPORT | -agentlib:jdwp=address=[::1]:51234,transport=dt_socket,server=n
            REPORT | -Xrunjdwp:transport=dt_socket,server=n,address=51234
            HALT   | -agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=*:5005
            HALT   | -agentlib:jdwp=server=y,transport=dt_socket,address=127.0.0.1:5005
            HALT   | -agentlib:jdwp=transport=dt_socket,server=n,address=192.0.2.7:5005
            HALT   | -agentlib:jdwp=transport=dt_socket,server=n,address=localhost.example:5005
            HALT   | -Dunused=-agentlib:jdwp=transport=dt_socket,server=n,address=5005
            """)
    void only_a_jvm_that_a_local_debugger_has_launched_does_not_halt(WhenStuck expected, String argument) {
        Debugger debugger = Debugger.of(List.of("-Xmx1g", argument));

        assertThat(debugger.whenStuck(System.getLogger("dev.highlander.test"))).isEqualTo(expected);
        assertThat(List.of(debugger.advice(true), debugger.advice(false)))
                .allMatch(advice -> advice.contains("breakpoint") != argument.startsWith("-D"));
    }
}
