package dev.highlander.internal.lifeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RouteTest {
    /** Uses no network: it knows only literal addresses, and the route to each one starts at that same address. */
    private static final Route ECHO = new Route() {
        @Override
        InetAddress[] lookUp(String host) throws IOException {
            if (!host.matches("[0-9.]+|\\[.*]")) {
                throw new UnknownHostException(host);
            }
            return super.lookUp(host);
        }

        @Override
        InetAddress localEnd(InetAddress remote) {
            return remote;
        }
    };

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            jdbc:postgresql://a:5432,b,[fd00::1]:5433/db?password=x@y//z | a b [fd00::1]
            jdbc:postgresql:///db?socketFactory=unix                     | ''
            jdbc:mariadb:sequential://a,b:3306/db                        | a b
            jdbc:mysql://address=(host=a)(port=1),(host=b,port=2)/db     | a b
            jdbc:sqlserver://a\\one;password=x,y@z                       | a
            jdbc:sqlserver://;serverName=a;password=x                    | a
            jdbc:oracle:thin:scott/tiger@a:1521:sid                      | a
            jdbc:oracle:thin:@//a:1521/service                           | a
            jdbc:oracle:thin:@(DESCRIPTION=(ADDRESS=(HOST = a)(PORT=1))) | a
            jdbc:h2:mem:a                                                | ''
            jdbc:sqlite:/var/lib/a.db                                    | ''
            redis://user:x,y;z/w@a:6379/0                                | a
            https://[fd00::1]:443                                        | [fd00::1]
            a:26379,b.example:26379                                      | a b.example
            """)
    void finds_the_hosts_of_a_url_and_no_part_of_its_password(String url, String hosts) {
        assertThat(String.join(" ", Route.hosts(url))).isEqualTo(hosts);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            10.0.0.5                                   | 10.0.0.5
            100.64.0.5                                 | 100.64.0.5
            [fd00::5]:5432                             | fd00::5
            unknown,127.0.0.1,203.0.113.5,192.168.0.5  | 192.168.0.5
            unknown,127.0.0.1                          | 127.0.0.1
            [::1]                                      | ::1
            """)
    void prefers_the_first_private_address(String hosts, String chosen) throws IOException {
        assertThat(ECHO.localAddress(hosts)).isEqualTo(InetAddress.getByName(chosen));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"203.0.113.5", "[2001:db8::5]", "100.128.0.5", "172.32.0.5", "[fe80::5]", "127.0.0.1,203.0.113.5"
            })
    void refuses_an_address_that_is_not_private(String hosts) {
        assertThatThrownBy(() -> ECHO.localAddress(hosts))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("is not a private address");
    }

    @Test
    void an_unknown_name_does_not_mean_this_machine() {
        assertThatThrownBy(() -> ECHO.localAddress("redis://:secret@unknown"))
                .hasMessageContaining("no route")
                .hasMessageNotContaining("secret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc:postgresql://127.0.0.1:5432/db", "jdbc:h2:mem:a"})
    void a_lock_service_on_this_machine_gives_loopback(String url) {
        assertThat(new Route().localAddress(url)).matches(InetAddress::isLoopbackAddress);
    }
}
