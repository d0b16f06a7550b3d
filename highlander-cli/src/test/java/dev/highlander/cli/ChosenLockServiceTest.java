package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.place.LockServiceClient;
import dev.highlander.cli.place.LockServiceOptions;
import dev.highlander.cli.place.NodeOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Records where each mix of options keeps its keys. Never change a row: in an upgrade, old and new nodes would then keep their keys
 * in different places, and run two copies. Nothing here connects.
 *
 * <p>In a row, {@code --name} is an option, {@code NAME=} a variable, and {@code name=} a line of the configuration file.
 */
@Tag("slow")
class ChosenLockServiceTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            DATABASE_URL=postgres://a/x                                  | Postgres at jdbc:postgresql://a:5432/x
            DATABASE_URL=postgres://a/x HIGHLANDER_URL=file:             | Postgres at jdbc:postgresql://a:5432/x
            DATABASE_URL=postgres://a/x HIGHLANDER_LOCKS=local           | Postgres at jdbc:postgresql://a:5432/x
            DATABASE_URL=postgres://a/x HIGHLANDER_LOCKS=                | Postgres at jdbc:postgresql://a:5432/x
            DATABASE_URL=postgres://a/x HIGHLANDER_LOCAL=false           | Postgres at jdbc:postgresql://a:5432/x
            DATABASE_URL=postgres://a/x quorum=2 jdbc-schema=s           | Postgres at jdbc:postgresql://a:5432/x
            DATABASE_URL=postgres://a/x postgres=postgres://b/y          | Postgres at jdbc:postgresql://b:5432/y
            HIGHLANDER_POSTGRES=postgres:// PGHOST=b PGDATABASE=y        | Postgres at jdbc:postgresql://b:5432/y
            --postgres=postgres://b/y HIGHLANDER_LOCAL=true directory=/d | Postgres at jdbc:postgresql://b:5432/y
            --locks=jdbc:postgresql://b:5432/y                           | Postgres at jdbc:postgresql://b:5432/y
            --jdbc=jdbc:postgresql://b/y                                 | Tables at jdbc:postgresql://b/y
            --locks=tables:jdbc:postgresql://b/y                         | Tables at jdbc:postgresql://b/y
            --locks=jdbc:mysql://b/y HIGHLANDER_POSTGRES=postgres://a/x  | Tables at jdbc:mysql://b/y
            HIGHLANDER_JDBC=jdbc:mysql://b/y locks=file: ledger=true     | Tables at jdbc:mysql://b/y
            --jdbc=jdbc:mysql://b/y --job-records --ledger=false         | Tables at jdbc:mysql://b/y
            DATABASE_URL=postgres://a/x local=true                       | Lock files of this machine
            --local HIGHLANDER_QUIET_HEARTBEATS=true lease=5s            | Lock files of this machine
            --local HIGHLANDER_LOCKS=file:///d                           | Lock files of this machine
            --local directory=/d                                         | Lock files of this machine in /d
            --locks=file: HIGHLANDER_DIRECTORY=/d directory=/e           | Lock files of this machine in /d
            --locks=file:///d --drivers=/e                               | Lock files of this machine in /d
            --cluster=c HIGHLANDER_LOCKS=cluster://d job-records=true    | The peer cluster c
            --locks=cluster://d HIGHLANDER_CLUSTER=c                     | The peer cluster d
            --locks=redis://r/2?servers=1 DATABASE_URL=postgres://a/x    | Redis at r:6379/2
            --locks=kubernetes:http://127.0.0.1?kubernetes-namespace=n   | Kubernetes at http://127.0.0.1, namespace n
            """)
    @NeedsUnix
    void chooses(String given, String place) throws IOException {
        assertThat(place(given)).hasToString(place);
    }

    /** These settings decide which nodes exclude each other, but the name of a place does not show them. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --postgres=postgres://a/x                                   | namespace.name   | default
            --postgres=postgres://a/x namespace=n                       | namespace.name   | n
            --postgres=postgres://a/x --ledger=false jdbc-schema=s      | settings.values  | {}
            --postgres=postgres://a/x ledger=true                       | settings.values  | {ledger=true}
            --postgres=postgres://a/x --ledger=s                        | settings.values.ledger-schema | s
            --jdbc=jdbc:mysql://b/y ledger=s                            | settings.values  | {}
            --locks=jdbc:mysql://b/y jdbc-schema=s                      | settings.values  | {schema=s}
            --cluster=c --peers=a:1,b:2 dns=d                           | builder.peers    | [a:1, b:2]
            --cluster=c --peers=a:1,b:2 dns=d                           | builder.names    | []
            --cluster=c --dns=d peers=a:1                               | builder.peers    | []
            --locks=cluster://c quorum=2                                | builder.quorum   | 2
            --locks=cluster://c?detection=quick&insecure                | detection        | QUICK
            """)
    void passes_on(String given, String field, String value) throws IOException {
        assertThat(place(given)).extracting("service." + field).hasToString(value);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PGHOST=a                                             | No lock service is configured
            HIGHLANDER_URL=postgres://a/x                        | No lock service is configured
            HIGHLANDER_LOCKS=cluster                             | No lock service is configured
            DATABASE_URL=jdbc:mysql://b/y                        | DATABASE_URL
            DATABASE_URL=postgres://a/x --locks=                 | is empty
            DATABASE_URL=postgres://a/x HIGHLANDER_LOCKS=redis   | has no scheme
            DATABASE_URL=postgres://a/x directory=/d             | --locks file:
            --postgres=file:                                     | --postgres
            --jdbc=postgres://a/x                                | need a JDBC URL
            --local --postgres=postgres://a/x                    | Both --local and --postgres
            HIGHLANDER_LOCKS=file: HIGHLANDER_CLUSTER=c          | Both HIGHLANDER_LOCKS and HIGHLANDER_CLUSTER
            --cluster=c HIGHLANDER_LOCKS=cluster://c?quorum=2    | drop its parameters
            --locks=cluster: HIGHLANDER_CLUSTER=c                | name is empty
            --locks=cluster://c?quorum=2 quorum=3                | has two values
            --locks=cluster://c?detection=quick detection=normal | has two values
            --cluster=c --peers=a:1 --dns=d                      | Both --peers and --dns
            --cluster=c --job-records                            | --job-records has no meaning
            --locks=file:///d directory=/e                       | a setting names /e
            --local --directory=                                 | is empty
            --local --jdbc-schema=s                              | only to SQL tables
            --local --drivers=/e                                 | only to SQL tables
            --local --quorum=2                                   | --locks cluster:
            --jdbc=jdbc:postgresql://b/y --synchronous-heartbeats | --synchronous-heartbeats has no meaning
            --local --stop-on-outage                             | --stop-on-outage has no meaning
            local=true ledger=true                               | --ledger has no meaning
            local=true HIGHLANDER_QUIET_HEARTBEATS=true          | --quiet-heartbeats has no meaning
            """)
    @NeedsUnix
    void refuses(String given, String reason) {
        assertThatThrownBy(() -> place(given))
                .isInstanceOf(FailedException.class)
                .hasMessageContaining(reason);
    }

    private LockServiceClient place(String given) throws IOException {
        return place(given, folder);
    }

    static LockServiceClient place(String given, Path folder) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("explain"));
        Map<String, String> environment = new HashMap<>(Map.of("PGPASSWORD", "none"));
        List<String> lines = new ArrayList<>();
        for (String word : given.split(" ", -1)) {
            if (Character.isUpperCase(word.charAt(0))) {
                environment.put(word.split("=", 2)[0], word.split("=", 2)[1]);
            } else {
                (word.startsWith("--") ? arguments : lines).add(word);
            }
        }
        CommandSpec command = new Cli(environment, System.out, System.err, Files.write(folder.resolve("config"), lines))
                .parse(arguments.toArray(String[]::new))
                .subcommand()
                .commandSpec();
        LockServiceOptions where = ((LockServiceCommand) command.userObject()).where;
        NodeOptions how = (NodeOptions) command.mixins().get("how").userObject();
        where.refuseLedger(how);
        return where.place(environment, how);
    }
}
