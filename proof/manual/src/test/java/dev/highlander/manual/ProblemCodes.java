package dev.highlander.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Finds the problem codes in the published sources. Each string in capitals counts if its file deals with problems, so a new code is
 * found however it reaches its {@code Problem}.
 */
final class ProblemCodes {
    private static final Pattern CAPITALS = Pattern.compile("\"(?!HIGHLANDER_|PG)([A-Z][A-Z_]+[A-Z])\"");
    private static final Pattern TABLE_ON_DEMAND = Pattern.compile("new TableFinder\\([^;]*?SideTables\\.(\\w+)");
    private static final Set<String> NOT_CODES =
            Set.of(("TIME INFO WARN ERROR GET POST PATCH DELETE ADDED MODIFIED DELETED"
                            + " TABLE TABLE_NAME TABLE_SCHEM REPLICA_OR_SOURCE SSL OOM NEVER NOT_SUPPORTED SUPPORTS")
                    .split(" "));

    private ProblemCodes() {}

    static Set<String> all() throws IOException {
        Set<String> codes = new TreeSet<>();
        for (Path file : Checkout.files(".java")) {
            String path = Checkout.ROOT.relativize(file).toString().replace('\\', '/');
            if (path.matches("(?!proof/|samples/).*/src/main/.*")) {
                add(path, Files.readString(file), codes);
            }
        }
        return codes;
    }

    private static void add(String path, String source, Set<String> codes) {
        TABLE_ON_DEMAND.matcher(source).results().forEach(table -> codes.add(table.group(1) + "_MISSING"));
        if (source.contains("Problem")) {
            CAPITALS.matcher(source)
                    .results()
                    .map(string -> string.group(1))
                    .filter(code -> !NOT_CODES.contains(code))
                    .forEach(code -> codes.addAll(forms(path, code)));
        }
    }

    /** A pod's label reports its own problems and those of the API server with a prefix. It watches nothing. */
    private static List<String> forms(String path, String code) {
        if (path.endsWith("/KubernetesLabel.java")) {
            return List.of("LABEL_" + code);
        }
        boolean isOfApiServer = path.endsWith("/kubernetes/internal/Problems.java") && !code.equals("SILENT_WATCH");
        return isOfApiServer ? List.of(code, "LABEL_" + code) : List.of(code);
    }
}
