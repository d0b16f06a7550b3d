package dev.highlander.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.jdbc.internal.connection.UrlConnector;
import dev.highlander.jdbc.internal.sql.TableDirectory;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Namespace;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each driver has other places for a password in a URL, and people see the URL in messages and logs. */
@Tag("slow")
final class PasswordInUrlTest {
    private static TableDirectory tables(String url) {
        return new TableDirectory(new UrlConnector(url, new Properties()), null, false);
    }

    @ParameterizedTest
    @CsvSource(quoteCharacter = '`', delimiter = '|', textBlock = """
            jdbc:mysql://db:3306/app?user=app@db&password=s3@cret | jdbc:mysql://db:3306/app
            jdbc:mysql://app:s3cret@db/app?useSSL=true | jdbc:mysql://db/app
            jdbc:mysql://app:s3;cret@db/app | jdbc:mysql://db/app
            jdbc:mysql://app:s3;cr=et@db/app?useSSL=true | jdbc:mysql://db/app
            jdbc:mysql://address=(host=db)(user=app)(password=s3cret)/app | jdbc:mysql://db
            jdbc:mysql://(host=db,port=3307,user=app,password=s3@cret)/app | jdbc:mysql://db:3307
            jdbc:mysql:replication://address=(host=a)(port=1)(password=s3cret),(host=b,password=s3cret)/app | jdbc:mysql:replication://a:1,b
            jdbc:mariadb://[::1]:3306,b/app?password=s3cret | jdbc:mariadb://[::1]:3306,b/app
            jdbc:sqlserver://db\\inst:1433;user=app@db;password={s3;cret} | jdbc:sqlserver://db\\inst:1433
            jdbc:oracle:thin:app/s3cret@db:1521/x?wallet_password=s3cret | jdbc:oracle:thin:@db:1521/x
            jdbc:oracle:thin:app/s3?cret@//db:1521/x | jdbc:oracle:thin:@//db:1521/x
            jdbc:oracle:oci:app/s3cret@db | jdbc:oracle:oci:@db
            jdbc:oracle:thin:app/s3cret | jdbc:oracle:thin:
            jdbc:oracle:thin:app/s3cret@(DESCRIPTION=(ADDRESS=(HOST=db)(PORT=1521))) | jdbc:oracle:thin:db:1521
            jdbc:h2:tcp://localhost/~/app;USER=sa;PASSWORD=s3cret | jdbc:h2:tcp://localhost/~/app
            jdbc:mariadb://db/app;user=app;password=s3@cret | jdbc:mariadb://db/app
            jdbc:h2:mem:app | jdbc:h2:mem:app
            """)
    void is_not_shown(String url, String shown) {
        assertThat(tables(url)).hasToString(shown);
    }

    @Test
    void is_not_in_the_message_of_a_driver_that_takes_it_for_a_port() {
        assertThatThrownBy(() -> tables("jdbc:mariadb://app:s3cret@127.0.0.1:1/app")
                        .of(Namespace.DEFAULT)
                        .read())
                .hasMessageContaining("port")
                .satisfies(e -> assertThat(e).message().doesNotContain("s3cret"))
                .satisfies(e -> assertThat(e.getCause()).hasNoCause().message().doesNotContain("s3cret"));
    }

    @Test
    void is_not_in_the_message_of_a_driver_that_quotes_the_url() {
        assertThatThrownBy(() -> tables("jdbc:nobodys://app:s3cret@db/app")
                        .of(Namespace.DEFAULT)
                        .read())
                .isInstanceOf(LocksUnavailableException.class)
                .hasMessageContaining("jdbc:nobodys://db/app")
                .hasMessageContaining("Add the JDBC driver")
                .hasStackTraceContaining("UrlConnector")
                .satisfies(e -> assertThat(e).message().doesNotContain("s3cret"))
                .satisfies(e -> assertThat(e.getCause()).hasNoCause().message().doesNotContain("s3cret"));
    }
}
