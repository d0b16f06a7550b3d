package dev.highlander.jdbc;

import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.MySqlServer.Make;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;

/** On a real server that speaks the protocol of MySQL, as an ordinary user. */
abstract class MySqlContract extends JdbcContract {
    abstract MySqlServer server();

    static MySqlServer start(Make make) throws Exception {
        Assumptions.assumeTrue(make.isInstalled(), make.missing());
        MySqlServer server = MySqlServer.start(make);
        administer(server.url(), make.name(), "create user " + USER + " identified by '" + USER + "'");
        if (make == Make.MYSQL) {
            Administrator.execute(
                    server.url(), "grant select on performance_schema.replication_connection_status to " + USER);
        }
        Nodes.settled(server.url());
        return server;
    }

    @Override
    String url() {
        // Without TLS, MySQL takes a password only by its public key. Some administrators demand a key in each update
        // and delete.
        return server().url().replace("user=root", "user=" + USER + "&password=" + USER)
                + "&allowPublicKeyRetrieval=true&sessionVariables=sql_safe_updates=1";
    }

    @Override
    protected Optional<Outage> outage() {
        return Optional.of(new Outage() {
            @Override
            public void begin() {
                server().crash();
            }

            @Override
            public void end() {
                server().startAgain();
            }
        });
    }
}
