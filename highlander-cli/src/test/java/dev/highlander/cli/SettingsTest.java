package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.input.OptionNames;
import dev.highlander.cli.input.Settings;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** Each option comes from the command line, else from its variable, else from the file, else it has its default. */
@NeedsUnix
@Tag("slow")
class SettingsTest {

    /** Of each option: its default, and two values that are not it. An option that is not here fails the test. */
    private static final Map<String, List<String>> SAMPLES = Map.ofEntries(
            Map.entry("key", List.of("null", "a", "b")),
            Map.entry("postgres", List.of("null", "postgres://a/x", "postgres://b/x")),
            Map.entry("local", List.of("false", "true", "false")),
            Map.entry("directory", List.of("null", "/a", "/b")),
            Map.entry("cluster", List.of("null", "a", "b")),
            Map.entry("check", List.of("false", "true", "false")),
            Map.entry("import", List.of("false", "true", "false")),
            Map.entry("user", List.of("null", "a", "b")),
            Map.entry("crontab-format", List.of("null", "user", "system")),
            Map.entry("names-from", List.of("null", "/a", "/b")),
            Map.entry("same-machine", List.of("null", "a", "b")),
            Map.entry("failed", List.of("false", "true", "false")),
            Map.entry("output-directory", List.of("null", "/a", "/b")),
            Map.entry("token-file", List.of("null", "/a", "/b")),
            Map.entry("control", List.of("false", "true", "false")),
            Map.entry("allow-host", List.of("", "a", "b,c")),
            Map.entry("locks", List.of("null", "file:/a", "file:/b")),
            Map.entry("jdbc", List.of("null", "jdbc:a:b", "jdbc:c:d")),
            Map.entry("drivers", List.of("null", "/a", "/b")),
            Map.entry("jdbc-schema", List.of("null", "a", "b")),
            Map.entry("not-replicated", List.of("false", "true", "false")),
            Map.entry("portable", List.of("false", "true", "false")),
            Map.entry("database", List.of("null", "mysql", "h2")),
            Map.entry("peers", List.of("[]", "a:1", "a:1,b:2")),
            Map.entry("dns", List.of("null", "a", "b:7900")),
            Map.entry("bind", List.of("null", "a:1", "b:2")),
            Map.entry("quorum", List.of("null", "2", "3")),
            Map.entry("detection", List.of("NORMAL", "quick", "patient")),
            Map.entry("secret-file", List.of("null", "/a", "/b")),
            Map.entry("secret", List.of("null", "a", "b")),
            Map.entry("job-output", List.of("false", "true", "false")),
            Map.entry("job-records", List.of("false", "true", "false")),
            Map.entry("synchronous-heartbeats", List.of("false", "true", "false")),
            Map.entry("stop-on-outage", List.of("false", "true", "false")),
            Map.entry("quiet-heartbeats", List.of("false", "true", "false")),
            Map.entry("stored-requests-only", List.of("false", "true", "false")),
            Map.entry("if-free", List.of("false", "true", "false")),
            Map.entry("on-change", List.of("null", "a", "b")),
            Map.entry("pod-label", List.of("null", "a=b", "c=d")),
            Map.entry("once-per", List.of("null", "12h", "1h")),
            Map.entry("time-limit", List.of("PT0S", "4h", "1h")),
            Map.entry("outlast", List.of("null", "5m", "0")),
            Map.entry("quiet", List.of("false", "true", "false")),
            Map.entry("insecure", List.of("false", "true", "false")),
            Map.entry("namespace", List.of("Namespace[name=default]", "a", "b")),
            Map.entry("allow-visible-password", List.of("false", "true", "false")),
            Map.entry("config", List.of("null", "-", "-")),
            Map.entry("node", List.of("null", "a", "b")),
            Map.entry("lease", List.of("null", "2s", "3s")),
            Map.entry("ledger", List.of("LedgerOption[kept=false, schema=Optional.empty]", "true", "ops")),
            Map.entry("schema", List.of("public", "a", "b")),
            Map.entry("grant-to", List.of("[]", "a", "b,c")),
            Map.entry("flow-schema", List.of("null", "a", "b")),
            Map.entry("job", List.of("null", "a", "b")),
            Map.entry("succeeded-within", List.of("null", "1s", "2s")),
            Map.entry("limit", List.of("20", "1", "2")),
            Map.entry("connect-timeout", List.of("null", "1s", "0")),
            Map.entry("grace", List.of("PT5S", "1s", "2s")),
            Map.entry("restart", List.of("NEVER", "always", "on-failure")),
            Map.entry("backoff", List.of("null", "1s", "2s..3s")),
            Map.entry("ready-when", List.of("null", "line:up", "port:8080")),
            Map.entry("ready-timeout", List.of("null", "1s", "0")),
            Map.entry("term-to", List.of("ALL", "first", "all")),
            Map.entry("on-loss", List.of("TERM", "kill", "term")),
            Map.entry("guard-by", List.of("AUTO", "cgroup", "portable")),
            Map.entry("listen", List.of("off", "10.0.0.5:7000", "auto:7001")),
            Map.entry("hide-credentials", List.of("false", "true", "false")),
            Map.entry("address", List.of("null", "http://10.0.0.5:8080", "http://b")),
            Map.entry("to", List.of("null", "a", "b")),
            Map.entry("only-address", List.of("false", "true", "false")),
            Map.entry("force", List.of("false", "true", "false")),
            Map.entry("now", List.of("false", "true", "false")),
            Map.entry("http", List.of("null", "8080", "0.0.0.0:8081")),
            Map.entry("log", List.of("text", "json", "text")),
            Map.entry("verbose", List.of("[]", "1", "2")),
            Map.entry("watch", List.of("false", "true", "false")),
            Map.entry("interval", List.of("null", "1s", "2s")),
            Map.entry("takeover-within", List.of("null", "1s", "2s")),
            Map.entry("stop-within", List.of("null", "1s", "2s")),
            Map.entry("connect", List.of("false", "true", "false")),
            Map.entry("json", List.of("false", "true", "false")));

    private final Map<String, String> environment = new HashMap<>();
    private final List<String> errors = new ArrayList<>();

    @TempDir
    private Path directory;

    @Test
    void the_file_of_this_machine_is_read_if_no_other_is_given() throws IOException {
        Path usual = Files.writeString(directory.resolve("usual"), "namespace=of-machine\n");
        Path other = Files.writeString(directory.resolve("other"), "limit=7\n");
        PrintStream nowhere = new PrintStream(PrintStream.nullOutputStream());

        assertThat(namespace(new Cli(Map.of(), nowhere, nowhere, usual), "status"))
                .isEqualTo("of-machine");
        assertThat(namespace(new Cli(Map.of(), nowhere, nowhere, usual), "status", "--config", other.toString()))
                .isEqualTo("default");
        assertThat(namespace(new Cli(Map.of(), nowhere, nowhere, directory.resolve("none")), "status"))
                .isEqualTo("default");
    }

    private static String namespace(Cli cli, String... line) {
        Namespace found = cli.parse(line)
                .subcommand()
                .commandSpec()
                .findOption("--namespace")
                .getValue();
        return found.name();
    }

    private Cli cli() {
        PrintStream err = new PrintStream(PrintStream.nullOutputStream()) {
            @Override
            public void println(String line) {
                errors.add(line);
            }
        };
        return new Cli(environment, new PrintStream(PrintStream.nullOutputStream()), err);
    }

    private static Stream<Arguments> options() {
        Cli cli = new Cli(Map.of(), System.out, System.err);
        List<Arguments> all = new ArrayList<>();
        for (Map.Entry<String, CommandLine> command :
                cli.commands().getSubcommands().entrySet()) {
            for (OptionSpec option : command.getValue().getCommandSpec().options()) {
                if (!option.usageHelp() && !option.versionHelp()) {
                    all.add(Arguments.of(command.getKey(), Settings.name(option)));
                }
            }
        }
        return all.stream();
    }

    @Test
    void the_names_of_all_options_are_known() {
        assertThat(options().map(arguments -> arguments.get()[1]).distinct())
                .containsExactlyInAnyOrderElementsOf(OptionNames.ALL);
    }

    private static List<String> words(String option, String value) {
        return option.equals("verbose")
                ? Collections.nCopies(Integer.parseInt(value), "-v")
                : List.of("--" + option + "=" + value);
    }

    private String value(String command, String option, List<String> more) {
        List<String> args = new ArrayList<>(List.of(command));
        args.addAll(more);
        ParseResult parsed = cli().parse(args.toArray(String[]::new)).subcommand();
        Object value = parsed.commandSpec().findOption("--" + option).getValue();
        return value instanceof Node node
                ? node.name()
                : value instanceof boolean[] flags ? Arrays.toString(flags) : String.valueOf(value);
    }

    private String file(String... lines) throws IOException {
        Path file = directory.resolve("file.properties");
        Files.writeString(file, String.join("\n", lines) + "\n");
        return file.toString();
    }

    @ParameterizedTest(name = "{0} --{1}")
    @MethodSource("options")
    @Tag("thorough")
    void every_option_has_a_variable_and_a_line_in_the_file_in_this_order(String command, String option)
            throws IOException {
        assertThat(SAMPLES)
                .as("values of --" + option + ", to see that " + Settings.variable(option) + " is read")
                .containsKey(option);
        boolean isUndecided = option.equals("job-records") && !command.equals("schema");
        String initial = isUndecided ? "null" : SAMPLES.get(option).get(0);
        String one = SAMPLES.get(option).get(1);
        String two = SAMPLES.get(option).get(2);
        assertThat(value(command, option, List.of())).isEqualTo(initial);
        if (option.equals("config")) {
            return; // has a test of its own
        }
        String first = value(command, option, words(option, one));
        String second = value(command, option, words(option, two));
        assertThat(first).isNotEqualTo(second);
        List<String> withFile = new ArrayList<>(List.of("--config", file(option + "=" + one)));

        assertThat(value(command, option, withFile)).as("file").isEqualTo(first);
        environment.put(Settings.variable(option), two);
        assertThat(value(command, option, withFile)).as("variable before file").isEqualTo(second);
        withFile.addAll(words(option, one));
        assertThat(value(command, option, withFile))
                .as("command line before variable")
                .isEqualTo(first);
    }

    @Test
    void the_file_may_be_named_by_its_variable() throws IOException {
        environment.put("HIGHLANDER_CONFIG", file("# a comment", "key = of the file"));

        assertThat(value("run", "key", List.of())).isEqualTo("of the file");
    }

    /** Two nodes would run the command, each under a key of its own, and nobody would see why. */
    @Test
    void blanks_at_the_end_of_a_line_and_a_byte_order_mark_make_no_other_key() throws IOException {
        assertThat(value("run", "key", List.of("--config", file("\ufeffkey=relay \t\r"))))
                .isEqualTo("relay");

        environment.put("HIGHLANDER_KEY", "relay "); // some read a file of variables so
        assertThat(value("run", "key", List.of())).isEqualTo("relay");
    }

    @Test
    void options_of_other_commands_may_be_in_the_file() throws IOException {
        assertThat(value("status", "key", List.of("--config", file("key=a", "grace=1s"))))
                .isEqualTo("a");
    }

    @Test
    void an_empty_variable_is_none() {
        environment.put("HIGHLANDER_KEY", "");

        assertThat(value("run", "key", List.of())).isEqualTo("null");
    }

    @Test
    void inside_of_a_command_its_key_and_node_are_no_options() {
        environment.putAll(Map.of(
                "HIGHLANDER_KEY", "outer", "HIGHLANDER_NODE", "a", "HIGHLANDER_TOKEN", "7", "HIGHLANDER_LEASE", "2s"));

        assertThat(value("run", "key", List.of())).isEqualTo("null");
        assertThat(value("run", "node", List.of())).isEqualTo("null");
        assertThat(value("run", "lease", List.of())).contains("PT2S");
    }

    private int run(String... args) {
        return cli().run(args);
    }

    private String error() {
        assertThat(errors).hasSize(1);
        return errors.get(0);
    }

    @Test
    void a_bad_value_is_named_by_where_it_comes_from() throws IOException {
        environment.put("HIGHLANDER_LEASE", "ten");
        assertThat(run("run", "--key", "k", "--", "x")).isEqualTo(64);
        assertThat(error())
                .startsWith("highlander: Invalid value of HIGHLANDER_LEASE: \"ten\" is not a duration. Write");

        errors.clear();
        environment.clear();
        String file = file("grace=0s");
        assertThat(run("run", "--key", "k", "--config", file, "--", "x")).isEqualTo(64);
        assertThat(error()).startsWith("highlander: Invalid value of grace in " + file.substring(0, 20));
        assertThat(error()).contains("\"0s\" is too short.");
    }

    @Test
    void a_bad_flag_is_named_too() {
        environment.put("HIGHLANDER_LOCAL", "yes");
        assertThat(run("status")).isEqualTo(64);
        assertThat(error())
                .startsWith("highlander: Invalid value of HIGHLANDER_LOCAL: write true or false instead of ");

        errors.clear();
        environment.put("HIGHLANDER_LOCAL", "true");
        environment.put("HIGHLANDER_VERBOSE", "3");
        assertThat(run("status")).isEqualTo(64);
        assertThat(error()).startsWith("highlander: Invalid value of HIGHLANDER_VERBOSE: write 0, 1 or 2 instead of ");
    }

    @Test
    void a_bad_variable_does_not_keep_anyone_from_help_nor_from_the_command_line() {
        environment.put("HIGHLANDER_LEASE", "ten");

        assertThat(run("run", "--help")).isZero();
        assertThat(value("run", "lease", List.of("--lease", "3s"))).contains("PT3S");
        assertThat(errors).isEmpty();
    }

    @Test
    void an_unknown_name_in_the_file_is_refused_with_the_nearest() throws IOException {
        assertThat(run("status", "--config", file("namspace=x"))).isEqualTo(64);
        assertThat(error()).contains(" has the unknown name namspace. Did you mean namespace? 'highlander status");

        errors.clear();
        assertThat(run("status", "--config", file("whatever=x"))).isEqualTo(64);
        assertThat(error()).contains(" has the unknown name whatever. Use the names of the long options");

        errors.clear();
        assertThat(run("status", "--config", file("config=x"))).isEqualTo(64);
        assertThat(error()).contains(" has the unknown name config.");
    }

    @Test
    void an_unusable_file_is_refused() throws IOException {
        String absent = directory.resolve("absent").toString();
        assertThat(run("status", "--config", absent)).isEqualTo(64);
        assertThat(error())
                .contains("can't be used: there is no such file. Correct it, or give --config another file.");

        errors.clear();
        assertThat(run("status", "--config", directory.toString())).isEqualTo(64);
        assertThat(error()).contains("can't be used: it is a directory.");

        errors.clear();
        assertThat(run("status", "--config", file("key=a", "key=b"))).isEqualTo(64);
        assertThat(error()).contains(" has key twice. Remove one of them.");

        errors.clear();
        assertThat(run("status", "--config", file("key=\\u12"))).isEqualTo(64);
        assertThat(error()).contains("it has a \\u that is not followed by four");

        errors.clear();
        Path latin = directory.resolve("latin");
        Files.write(latin, new byte[] {'k', '=', (byte) 0xe9, '\n'});
        assertThat(run("status", "--config", latin.toString())).isEqualTo(64);
        assertThat(error()).contains("it is not UTF-8.");

        errors.clear();
        Path large = directory.resolve("large");
        Files.write(large, new byte[2 << 20]);
        assertThat(run("status", "--config", large.toString())).isEqualTo(64);
        assertThat(error()).contains("it has more than 1048576 bytes.");

        errors.clear();
        assertThat(run("status", "--config=")).isEqualTo(64);
        assertThat(error()).contains("it is a directory");
    }

    @Test
    void a_misspelt_variable_is_told_of_and_others_are_left_alone() {
        environment.putAll(Map.of("HIGHLANDER_LEASSE", "2s", "HIGHLANDER_SERVICE_HOST", "10.0.0.1", "HIGHLANDER_", ""));
        environment.put("HIGHLANDER_TOKEN", "7");

        value("run", "lease", List.of());

        assertThat(error())
                .isEqualTo("highlander: The variable HIGHLANDER_LEASSE matches no option, and is ignored. Did you mean"
                        + " HIGHLANDER_LEASE?");
    }

    @Test
    void the_variables_that_kubernetes_sets_for_a_service_are_no_typos() {
        for (String service : List.of("HIGHLANDER", "HIGHLANDER_UI", "HIGHLANDER_IM", "HIGHLANDER_POSTGRES")) {
            for (String rest : List.of("SERVICE_HOST", "SERVICE_PORT", "SERVICE_PORT_HTTP", "PORT_80_TCP_ADDR")) {
                environment.put(service + "_" + rest, "1");
            }
            environment.put(service + "_PORT", "tcp://10.0.0.1:80");
        }
        environment.put("HIGHLANDER_LEASSE", "2s");

        value("run", "lease", List.of());

        assertThat(error()).contains("HIGHLANDER_LEASSE").doesNotContain("_PORT");
    }

    @Test
    void a_variable_with_two_letters_swapped_is_told_of() {
        environment.put("HIGHLANDER_LEAES", "2s");

        value("run", "lease", List.of());

        assertThat(error()).contains("Did you mean HIGHLANDER_LEASE?");
    }

    @Test
    void of_two_that_contradict_each_other_the_earlier_place_counts() throws IOException {
        environment.put("HIGHLANDER_POSTGRES", "postgres://h/d");
        environment.put("HIGHLANDER_LEASE", "2s");
        String locks = Files.createDirectory(directory.resolve("locks")).toString();
        assertThat(run("status", "--local", "--directory", locks, "--json")).isZero();
        assertThat(errors).isEmpty();

        environment.put("HIGHLANDER_LOCAL", "true");
        assertThat(run("status")).isEqualTo(64);
        assertThat(error())
                .startsWith("highlander: Both HIGHLANDER_LOCAL and HIGHLANDER_POSTGRES are given. Give one of them.");
    }
}
