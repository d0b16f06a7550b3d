package dev.highlander.twins;

import dev.highlander.twins.Outcome.Harm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** The table of the cases in which a singleton may be worse off than a twin. */
record Prices(List<Price> rows) {
    static final Path PAGE = Path.of("../drills/outages.md");
    static final String HEADER = "| work | outage | setup | price | remedy |";
    private static final Pattern NAME = Pattern.compile("`([^`]+)`");

    record Price(Set<Work> works, Set<Fault> faults, Set<Setup> setups, Set<Harm> harms) {}

    static Prices ofPage() throws IOException {
        return parse(Files.readAllLines(PAGE));
    }

    static Prices parse(List<String> page) {
        return new Prices(page.stream()
                .dropWhile(line -> !line.equals(HEADER))
                .skip(2)
                .takeWhile(line -> line.startsWith("|"))
                .map(Prices::parseRow)
                .toList());
    }

    boolean lists(Scenario scenario, Work work, Harm harm) {
        return rows.stream()
                .anyMatch(row -> row.works.contains(work)
                        && row.faults.contains(scenario.fault())
                        && row.setups.contains(scenario.setup())
                        && row.harms.contains(harm));
    }

    private static Price parseRow(String row) {
        String[] cells = row.split("\\s*\\|\\s*", -1);
        if (cells[5].isEmpty()) {
            throw new IllegalArgumentException("This price has no remedy: " + row);
        }
        return new Price(
                parseCell(Work.class, cells[1]),
                parseCell(Fault.class, cells[2]),
                parseCell(Setup.class, cells[3]),
                parseCell(Harm.class, cells[4]));
    }

    /** A cell has names in backticks, or "any", or "any but" and names. */
    private static <E extends Enum<E>> Set<E> parseCell(Class<E> type, String cell) {
        EnumSet<E> named = EnumSet.noneOf(type);
        NAME.matcher(cell).results().forEach(name -> named.add(Names.parse(type, name.group(1))));
        return cell.equals("any") || cell.startsWith("any but ") ? EnumSet.complementOf(named) : named;
    }
}
