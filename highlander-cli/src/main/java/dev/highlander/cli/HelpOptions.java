package dev.highlander.cli;

import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The two helps of a command: {@code --help} fits a screen, and {@code --help-all} has everything. */
final class HelpOptions {
    static final String ALL = "--help-all";

    /** The short help has these options of the mixins, and those that the command declares itself. */
    private static final String COMMON =
            "--(locks|namespace|secret-file|node|lease|ledger|once-per|time-limit|grace|restart|http|token-file|control|user|names-from)";

    /** Names a mixin whose options are all in the short help. */
    static final String OWN = "own";

    /** Names a mixin whose options are only in the long help. */
    static final String RARE = "rare";

    private HelpOptions() {}

    /** Both helps are one option, because picocli warns of a second one. */
    static void addTo(CommandSpec command) {
        OptionSpec help = command.mixinStandardHelpOptions(true).findOption("--help");
        var both = help.toBuilder().names("-h", "--help", ALL).description("Show the short help, or all of it.");
        command.remove(help).add(both.build());
    }

    /** Leaves the examples, the common options, and the first paragraph of each description. */
    static void shorten(CommandSpec command) {
        for (OptionSpec option : List.copyOf(command.options())) {
            String name = option.longestName();
            boolean isOwn = command.mixins().values().stream().allMatch(mixin -> mixin.findOption(name) == null);
            command.remove(option);
            if (isOwn || isIn(command, OWN, name) || (name.matches(COMMON) && !isIn(command, RARE, name))) {
                String[] brief = first(option.description(), "");
                command.add(option.toBuilder().description(brief).build());
            }
        }
        UsageMessageSpec usage = command.usageMessage();
        usage.description(first(usage.description(), "%n")).optionListHeading("");
        String more = "%n'" + command.qualifiedName() + " " + ALL + "' shows all options, details and exit statuses.%n";
        usage.exitCodeList(Map.of()).exitCodeListHeading(more);
    }

    private static boolean isIn(CommandSpec command, String mixin, String option) {
        return command.mixins().containsKey(mixin)
                && command.mixins().get(mixin).findOption(option) != null;
    }

    private static String[] first(String[] paragraphs, String end) {
        return paragraphs.length < 2 ? paragraphs : new String[] {paragraphs[0] + end};
    }
}
