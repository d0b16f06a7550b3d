package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.input.ExitStatus;
import dev.highlander.internal.verdict.KeyState;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** Command lines that are over before anything is claimed. */
@NeedsUnix
class CliTest {
    private final Map<String, String> environment = new HashMap<>(Map.of("PATH", "/usr/bin:/bin"));
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    private int run(String... args) {
        return new Cli(environment, new PrintStream(out, true), new PrintStream(err, true)).run(args);
    }

    private int runLine(String line) {
        return run(Arrays.stream(line.split(" "))
                .map(word -> word.replace("<nl>", "\n")
                        .replace("<nul>", "\0")
                        .replace("<empty>", "")
                        .replace("_", " "))
                .toArray(String[]::new));
    }

    private String err() {
        return err.toString(Charset.defaultCharset());
    }

    private String out() {
        return out.toString(Charset.defaultCharset());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                       | There is no command . 'highlander --help-all' shows all options.
            --bogus                                  | There is no option --bogus. 'highlander --help-all' shows all options.
            runn                                     | There is no command runn. Did you mean run? 'highlander --help-all' shows all options.
            demo                                     | There is no command demo. To start the demo, run ./highlander demo in a checkout (on Windows, in WSL).
            versions                                 | There is no command versions. 'highlander --help-all' shows all options.
            help stauts                              | There is no command stauts. Did you mean status? 'highlander --help-all' shows all options.
            run --local -- x                         | There is no --key. Give --key KEY, the same on all nodes. 'highlander run --help-all' shows all options.
            run --key k --local                      | There is no command to run. Give one after the options, or after --. 'highlander run --help-all'
            run --key k --local --                   | There is no command to run. Give one after the options, or after --.
            run --key k --local -- <empty>           | The command is empty. Give a program, then its arguments.
            run --key k --local -- sh <nul>          | A word of the command has a NUL character, which no program can be given. Remove it.
            run --key k --local --pod-label a -- x   | --pod-label: The pod label "a" has no value. Write NAME=VALUE, such as runs-the-relay=yes.
            run --key k --local --pod-label a=b -- x | --pod-label: The pod label "a=b" needs a pod, and KUBERNETES_SERVICE_HOST is not set.
            run --key k --lokal -- x                 | There is no option --lokal. Did you mean --local? 'highlander run --help-all' shows all options.
            run --halp                               | There is no option --halp. Did you mean --help?
            run --kye k --local -- x                 | There is no option --kye. Did you mean --key? 'highlander run --help-all' shows all options.
            run --key k -x                           | There is no option -x.
            run --key                                | Missing required parameter for option '--key' (KEY).
            run --key a --key b -- x                 | Option '--key' (KEY) should be specified only once.
            run --key= --local -- x                  | Invalid value for option '--key': The key is empty. Give it at least one visible character.
            run --key _ --local -- x                 | Invalid value for option '--key': The key is empty.
            run --key a<nul>b --local -- x           | Invalid value for option '--key': The key has a control character (U+0000) at position 1. Use printable characters only.
            run --key a<nl>b --local -- x            | Invalid value for option '--key': The key has a control character (U+000A) at position 1.
            run --key #x --local -- x                | Invalid value for option '--key': The key "#x" begins with # but is not a number.
            run --key k --node a<nl>b --local -- x   | Invalid value for option '--node': The node name has a control character
            run --key k --namespace= --local -- x    | Invalid value for option '--namespace': The namespace is empty.
            run --key k --lease 0s -- x              | Invalid value for option '--lease': "0s" is too short. Write 1ms or more.
            run --key k --lease 100ms -- x           | Invalid value for option '--lease': "100ms" is out of range. Write a lease from 500ms to 1h; 10s suits most.
            run --key k --lease 999999999999h -- x   | Invalid value for option '--lease': "999999999999h" is too long.
            run --key k --lease ten -- x             | Invalid value for option '--lease': "ten" is not a duration. Write
            run --key k --connect-timeout 5 -- x     | Invalid value for option '--connect-timeout': "5" has no unit. Write whole numbers with units, such as 500ms, 10s, 1h30m or 1d.
            run --key k --connect-timeout -1s -- x   | Invalid value for option '--connect-timeout': "-1s" is negative.
            run --key k --connect-timeout 99999999999999h -- x | Invalid value for option '--connect-timeout': "99999999999999h" is too long.
            run --key k --restart maybe -- x         | Invalid value for option '--restart': There is no "maybe". Write always, on-failure or never.
            run --key k --restart always --backoff 2s..1s -- x | Invalid value for option '--backoff': "2s..1s" is out of range. Write the shorter time first
            run --key k --backoff 0s -- x            | Invalid value for option '--backoff': "0s" is too short.
            run --key k --backoff 1s..99999999999999h -- x | Invalid value for option '--backoff': "99999999999999h" is too long.
            run --key k --backoff 1s..25h -- x       | Invalid value for option '--backoff': "1s..25h" is out of range.
            run --key k --local --backoff 1s -- x    | --backoff has no meaning without --restart, since the command is never run again. Give --restart too, or leave it out.
            run --key k --local --ready-timeout 1s -- x | --ready-timeout has no meaning without --ready-when. Give both, or leave it out.
            run --key k --ready-timeout soon -- x    | Invalid value for option '--ready-timeout': "soon" is not a duration.
            run --key k --ready-when 8080 -- x       | Invalid value for option '--ready-when': "8080" is not a valid readiness check. Write line:TEXT for a line of standard output with that text, port:8080
            run --key k --ready-when http://h/ -- x  | Invalid value for option '--ready-when': "http://..." is not a valid readiness check.
            run --key k --ready-when line: -- x      | Invalid value for option '--ready-when': After line: there is nothing. Write the text of a line after it.
            run --key k --ready-when line:a<nl>b -- x | Invalid value for option '--ready-when': After line: there is a character that can't be in it
            run --key k --ready-when port:0 -- x     | Invalid value for option '--ready-when': "0" has no port from 1 to 65535. Write port:8080 or port:HOST:8080.
            run --key k --ready-when port:h:65536 -- x | Invalid value for option '--ready-when': "h:65536" has no port
            run --key k --ready-when port:x -- x     | Invalid value for option '--ready-when': "x" has no port
            run --key k --http web -- x              | Invalid value for option '--http': "web" is not an address. Write 8080 to answer this machine only, or 0.0.0.0:8080 to answer all machines.
            run --key k --http 65536 -- x            | Invalid value for option '--http': "65536" is not an address.
            run --key k --http :8080 -- x            | Invalid value for option '--http': ":8080" is not an address.
            run --key k --local --http no.such.host.invalid:1 -- sh | The host of --http, no.such.host.invalid, is unknown.
            run --key k --log xml -- x               | Invalid value for option '--log': There is no "xml". Write text or json.
            run --key k --cluster c --quorum most -- x | Invalid value for option '--quorum': "most" is not a number. Write a whole number, such as 3.
            history --limit 9999999999               | Invalid value for option '--limit': "9999999999" is not a number.
            run --key k --grace 0s -- x              | Invalid value for option '--grace': "0s" is too short.
            run --key k --on-loss stop --local -- x  | Invalid value for option '--on-loss': There is no "stop". Write term or kill.
            run --key k --guard-by sth --local -- x | Invalid value for option '--guard-by': There is no "sth". Write auto, cgroup, namespace, portable or none.
            run --key k --listen 7000 -- x           | Invalid value for option '--listen': "7000" is not a numeric address with a port. Give auto, auto:7000, or an address of this machine, not a name, such as 10.0.0.5:7000 or [fd00::5]:7000.
            run --key k --listen 0.0.0.0:7000 -- x   | Invalid value for option '--listen': Other nodes can't connect to 0.0.0.0, which stands for all addresses of a machine. Give the one at which other nodes reach this machine.
            run --key k --listen 10.0.0.5:7000 --local -- true | --listen has no meaning with --local: nodes on other machines don't share its lock files. Leave it out.
            run --key k --local --grace 25h -- x     | Invalid value for option '--grace': "25h" is too long. Write at most 1d.
            run --key k -- x                         | No lock service is configured. Give --locks URL, set DATABASE_URL in the environment, or give --locks file: for this machine alone.
            run --key k --local --postgres u -- x    | Both --local and --postgres are given. Give one of them.
            run --key k --jdbc mysql://u:p@h/d -- x  | Invalid value of --jdbc: Tables need a JDBC URL. Write one such as jdbc:mysql://host/database,
            run --key k --local --address 10.0.0.5:80 -- x | Invalid value for option '--address': The address is not a URL
            where                                        | The key is missing. Give one, as in 'highlander where mail-relay'.
            step-down                                    | The key is missing. Give one, such as mail-relay.
            move k --local                               | The option --to is missing. Name the target node
            explain --key k -- backup.sh                 | There is no place for backup.sh. Give explain only the options of run
            move k web-1                                 | There is no place for web-1. Did you mean --to web-1?
            drain                                        | The node is missing. Give its name, such as web-1.
            resume --local                               | The key is missing. Give one, such as mail-relay.
            where k --only-address --json                         | Both --only-address and --json are given. Give one of them.
            run --key k --jdbc jdbc:mysql://u:p@h/d -- x | The URL of --jdbc has a password, and every user of this machine can read the command line. Put the URL into HIGHLANDER_JDBC
            run --key k --jdbc jdbc:mysql://h/d?user=u&password=p -- x | The URL of --jdbc has a password
            run --key k --jdbc jdbc:sqlserver://h;user=u;password=p -- x | The URL of --jdbc has a password
            run --key k --jdbc jdbc:oracle:thin:u/p@h:1521/d -- x | The URL of --jdbc has a password
            run --key k --jdbc jdbc:oracle:oci:u/p@h -- x | The URL of --jdbc has a password
            run --key k --jdbc jdbc:mysql://address=(host=h)(user=u)(password=p)/d -- x | The URL of --jdbc has a password
            run --key k --jdbc jdbc:mysql://(host=h,user=u,password=p)/d -- x | The URL of --jdbc has a password
            run --key k --jdbc jdbc:mysql://h/d?user=u&password1=p -- x | The URL of --jdbc has a password
            run --key k --jdbc jdbc:oracle:thin:@h:1521/d?oracle.net.wallet_password=p -- x | The URL of --jdbc has a password
            run --key k --jdbc jdbc:sqlserver://h:1433;user=u@h --drivers /no -- sh | The folder /no does not exist. It is for the JDBC driver of jdbc:sqlserver.
            run --key k --jdbc jdbc:mysql://h:3306/d?user=u --drivers /no -- sh | The folder /no does not exist. It is for the JDBC driver of jdbc:mysql. Put the driver's jar there
            run --key k --jdbc jdbc:h2:x --local -- x | Both --local and --jdbc are given. Give one of them.
            run --key k --jdbc jdbc:h2:x --ledger -- x | --ledger has no meaning with --jdbc: only Postgres with advisory locks has a ledger. Leave it out.
            run --key k --cluster c --listen auto -- true | --listen has no meaning with --cluster: this lock service does not support fast takeover.
            run --key k --local --drivers /a -- x    | --drivers applies only to SQL tables.
            schema --database mongodb                | There is no schema for the database "mongodb". Use one of
            schema --database mysql --schema ops     | --schema applies to the Postgres ledger, so it can't be used with --database. Give one of them.
            run --key k --directory d -- x           | --directory applies only to lock files.
            run --key k --local --lease 9s -- x      | --lease has no meaning with --local, where a key can't be lost while its process lives. Leave it out.
            run --key k --postgres mysql://h/d -- x  | Invalid value of --postgres: The database URL has the scheme "mysql", which is not a Postgres scheme. Write
            run --key k --local --directory /dev/null -- sh | The lock files can't be in the directory /dev/null: that path exists, but is not a directory. Give
            status --local --interval 1s             | --interval
            run --key k --cluster c --once-per 1h -- x | --once-per
            status key x                                 | There is no place for x. 'highlander status --help-all' shows all options.
            status --key=                            | Invalid value for option '--key': The key is empty.
            status                                   | No lock service is configured.
            """)
    void badUsageIsOneParagraphAndStatus64(String line, String expected) {
        int status = runLine(line);

        assertThat(err()).startsWith("highlander: " + expected).endsWith("shows all options.\n");
        assertThat(err().lines()).hasSize(1);
        assertThat(out()).isEmpty();
        assertThat(status).isEqualTo(ExitStatus.USAGE);
    }

    @Test
    void an_import_without_a_job_prints_each_remark_on_its_own_line(@TempDir Path directory) throws Exception {
        Path crontab = Files.writeString(directory.resolve("mine"), "@reboot a\n@reboot b\n");

        assertThat(run("agent", "--import", crontab.toString())).isEqualTo(64);

        assertThat(out()).isEmpty();
        assertThat(err().lines())
                .satisfiesExactly(
                        line -> assertThat(line).contains("mine:1: "),
                        line -> assertThat(line).contains("mine:2: "),
                        line -> assertThat(line).contains("no line that can become a job"));
    }

    @Test
    void long_names_are_refused() {
        assertThat(run("run", "--key", "k".repeat(201), "--local", "x")).isEqualTo(ExitStatus.USAGE);
        assertThat(run("run", "--key", "k", "--node", "n".repeat(64), "--local", "x"))
                .isEqualTo(ExitStatus.USAGE);

        assertThat(err())
                .contains("The key \"kkkkkkkkkkkkkkkkkkkk...\" has 201 bytes. Use at most 200 bytes of UTF-8.")
                .contains("The node name \"nnnnnnnnnnnnnnnnnnnn...\" has 64 bytes. Use at most 63 bytes of UTF-8.");
    }

    @Test
    void no_command_at_all_is_bad_usage() {
        assertThat(run()).isEqualTo(ExitStatus.USAGE);

        assertThat(err())
                .isEqualTo(
                        "highlander: There is no command. Give one, such as run, status or explain. 'highlander --help-all' shows all options.\n");
    }

    @Test
    void a_bad_database_url_of_the_environment_is_named() {
        environment.put("DATABASE_URL", "postgres://u:s3cret/x@h/d");

        assertThat(run("run", "--key", "k", "--", "sh")).isEqualTo(ExitStatus.USAGE);

        assertThat(err())
                .startsWith("highlander: Invalid value of DATABASE_URL: The database URL has")
                .contains("Or set HIGHLANDER_POSTGRES, which is for highlander alone,");
    }

    @Test
    void a_host_of_the_environment_without_a_url_is_not_taken_but_told() {
        environment.put("PGHOST", "db.example");

        assertThat(run("run", "--key", "k", "--", "sh")).isEqualTo(ExitStatus.USAGE);

        assertThat(err())
                .contains("No lock service is configured.")
                .contains("For the database that PGHOST leads to, set HIGHLANDER_POSTGRES=postgres://.");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "status postgres://u:s3cret@h/d",
                "run --key k --local -- postgres://u:s3cret@h/d",
                "run --key k --postgres postgres://u:s3cret/x@h/d -- sh",
                "run --key k --lease postgres://u:s3cret@h/d -- sh",
                "run --postgresql=postgres://u:s3cret@h/d --key k -- sh",
                "--postgres=postgres://u:s3cret@h/d",
            })
    void a_password_is_never_quoted(String line) {
        assertThat(runLine(line)).isNotZero();

        assertThat(err()).startsWith("highlander: ").doesNotContain("s3cret");
    }

    @Test
    void a_command_that_is_not_there_ends_with127_before_the_key_is_claimed(@TempDir Path directory) {
        String name = "no-such\ncommand";
        assertThat(run("run", "--key", "k", "--local", "--directory", directory.toString(), "--", name))
                .isEqualTo(127);

        assertThat(err())
                .isEqualTo(
                        "highlander: The command no-such\\ncommand is not found. Give a program of the PATH or a path to"
                                + " one; for a shell's own commands give sh -c '...'.\n");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void a_command_that_is_not_executable_ends_with126(@TempDir Path directory) throws IOException {
        Path file = Files.createFile(directory.resolve("job"));

        assertThat(run("run", "--key", "k", "--local", "--", file.toString())).isEqualTo(126);

        assertThat(err())
                .isEqualTo("highlander: The command " + file
                        + " is not executable for this user. Run chmod +x on it, or put its interpreter before it.\n");
    }

    @Test
    void a_directory_is_no_command(@TempDir Path directory) {
        assertThat(run("run", "--key", "k", "--local", "--", directory.toString()))
                .isEqualTo(127);
    }

    private static Stream<Named<CommandSpec>> commands() {
        return new Cli(Map.of(), System.out, System.err)
                .commands().getSubcommands().values().stream()
                        .map(command -> Named.of(command.getCommandName(), command.getCommandSpec()));
    }

    @ParameterizedTest
    @MethodSource("commands")
    void help_fits_a_screen_with_its_examples_and_the_options_that_they_use(CommandSpec command) {
        assertThat(run(command.name(), "--help")).isZero();

        assertThat(out().lines()).hasSizeLessThanOrEqualTo(50).allMatch(line -> line.length() <= 100);
        assertThat(out()).contains("--help-all").contains(command.usageMessage().footer());
        assertThat(listedOptions())
                .hasSizeLessThanOrEqualTo(15)
                .containsAll(found(
                        "(--[a-z-]+)", String.join(" ", command.usageMessage().footer())))
                .doesNotContain("--postgres", "--jdbc", "--directory", "--cluster");
        assertThat(err()).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("commands")
    void the_whole_help_has_every_option(CommandSpec command) {
        assertThat(run(command.name(), "--help-all")).isZero();

        assertThat(listedOptions())
                .hasSameSizeAs(command.options().stream()
                        .filter(option -> !option.hidden())
                        .toList());
        assertThat(out().lines()).allMatch(line -> line.length() <= 100);
    }

    private List<String> listedOptions() {
        return found("(?m)^  (?:-\\w,|   ) (--[a-z-]+)", out());
    }

    private static List<String> found(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"help, --help", "help run, run --help"})
    void help_may_be_asked_for_as_a_command(String asked, String same) {
        assertThat(runLine(asked)).isZero();
        String help = out();
        out.reset();
        runLine(same);

        assertThat(help).isEqualTo(out()).isNotEmpty();
    }

    @Test
    void help_has_a_line_for_each_command_under_its_task() {
        run("--help");

        assertThat(out()).containsPattern("(\\R[A-Z].*:\\R( {2}[a-z-]+ {2,}[A-Z].*\\.\\R)+){5}\\R");
        assertThat(out().lines())
                .filteredOn(line -> line.matches(" {2}[a-z-]+ {2,}[A-Z].*"))
                .hasSize(23);
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"GONE", "FAILED"}) // the table never has these
    void the_short_help_of_status_names_each_state(KeyState state) {
        run("status", "--help");

        assertThat(out()).containsIgnoringCase(state.name());
    }

    @Test
    void help_names_the_exit_statuses() {
        run("run", "--help-all");

        assertThat(out()).contains("Exit status:").contains("127", "126", "128+n", "64", "69", "70", "71", "78");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--version", "run --version", "status --version"})
    void version_is_one_line(String line) {
        assertThat(runLine(line)).isZero();

        assertThat(out()).startsWith("highlander ").contains("Java " + System.getProperty("java.version"));
        assertThat(out().lines()).hasSize(1);
    }

    /**
     * With {@code --local --directory "$LOCKS"} and no such variable, each run would have its lock files in its working directory, so
     * two runs would not exclude each other. And {@code schema} would print statements that fail half-way.
     */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            explain --local --directory= | --directory is empty. Give the directory of the lock files, or leave it out
            schema --schema=             | --schema is empty. Give the name of one, or leave it out for public.
            schema --grant-to=           | --grant-to has an empty role. Separate the names with single commas.
            schema --grant-to=a,,b       | --grant-to has an empty role. Separate the names with single commas.
            """)
    void what_an_unset_variable_leaves_is_refused(String line, String expected) {

        int status = runLine(line);

        assertThat(err()).startsWith("highlander: " + expected);
        assertThat(out.size()).isZero();
        assertThat(status).isEqualTo(ExitStatus.USAGE);
    }

    /** In {@code run --ledger ./relay.sh}, the last word is the command. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            run --key k --ledger ./relay.sh --all  | true  |     | ./relay.sh --all
            run --key k --ledger --lease 5s relay  | true  |     | relay
            run --key k --ledger=ops relay         | true  | ops | relay
            run --key k --ledger=false relay       | false |     | relay
            """)
    void the_word_after_ledger_is_not_its_schema(String line, boolean kept, String schema, String command) {
        ParseResult run =
                new Cli(Map.of(), System.out, System.err).parse(line.split(" ")).subcommand();

        Object ledger = run.commandSpec().findOption("--ledger").getValue();
        assertThat(ledger).hasToString("LedgerOption[kept=" + kept + ", schema=" + Optional.ofNullable(schema) + "]");
        assertThat(run.matchedPositionals().get(0).stringValues()).containsExactly(command.split(" "));
    }
}
