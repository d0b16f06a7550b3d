package dev.highlander.cli.jobfile;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;

/**
 * Builds a {@link Yaml} from the events of the parser, and stops at the first limit. The library's own tree has no limit for
 * nesting or values, and a file of 1 MB could fill the heap with it.
 */
final class YamlTree {
    static final int MAX_VALUES = 100_000;
    static final int MAX_LEVELS = 10;
    static final int MAX_EXPANDED = 8 << 20;

    /** A value begins with a character that YAML takes for a tag or an alias. */
    static final class NeedsQuotes extends RuntimeException {
        private static final long serialVersionUID = 1;

        final int line;

        NeedsQuotes(int line) {
            super(null, null, false, false);
            this.line = line;
        }
    }

    private final String source;
    private final Iterator<Event> events;
    private final Map<String, Yaml> anchors = new HashMap<>();
    private int values;
    private long size;

    /** The parser counts code points. These two name the same place, and only move forward. */
    private int point;

    private int offset;

    private YamlTree(String source) {
        this.source = source;
        // The buffer takes the whole text, because the parser crashes if a full buffer ends inside a surrogate pair.
        LoadSettings settings =
                LoadSettings.builder().setBufferSize(source.length() + 1).build();
        events = new Parse(settings).parseString(source).iterator();
    }

    /** Returns the documents of {@code source}, whose lines end with a line feed. */
    static List<Yaml> of(String source) {
        YamlTree tree = new YamlTree(source);
        List<Yaml> documents = new ArrayList<>();
        while (tree.events.hasNext()) {
            if (tree.events.next() instanceof NodeEvent event) {
                Yaml document = tree.value(event, 1);
                if (!(document instanceof Yaml.Text text && text.isMissing())) {
                    documents.add(document);
                }
            }
        }
        return documents;
    }

    private Yaml value(NodeEvent event, int level) {
        int line = event.getStartMark().map(Mark::getLine).orElse(0) + 1;
        checkValues(++values, line);
        if (event instanceof AliasEvent alias) {
            Yaml known = anchors.get(alias.getAlias().getValue());
            if (known == null) {
                throw new NeedsQuotes(line);
            }
            size += known.size();
            checkSize(size, line);
            return known;
        }
        Yaml value = event instanceof ScalarEvent scalar
                ? text(scalar, line)
                : collection((CollectionStartEvent) event, line, level);
        event.getAnchor().ifPresent(anchor -> anchors.put(anchor.getValue(), value));
        return value;
    }

    static void checkValues(int count, int line) {
        if (count > MAX_VALUES) {
            throw new Refusal(
                    line, "The file has more than " + MAX_VALUES + " keys and values. Split it among several agents.");
        }
    }

    static void checkSize(long size, int line) {
        if (size > MAX_EXPANDED) {
            throw new Refusal(
                    line,
                    "The file would have more than " + (MAX_EXPANDED >> 20) + " MB with its aliases and defaults"
                            + " written out. Move long values to an environment-file or a script.");
        }
    }

    private Yaml.Text text(ScalarEvent scalar, int line) {
        // YAML would drop the ! of "shell: ! grep ...".
        if (scalar.getTag().filter(tag -> !tag.equals("tag:yaml.org,2002:str")).isPresent()) {
            throw new NeedsQuotes(line);
        }
        Yaml.Text text =
                new Yaml.Text(line, scalar.getValue(), scalar.isPlain(), scalar.isPlain() ? comment(scalar) : "");
        size += text.size();
        return text;
    }

    private String comment(ScalarEvent scalar) {
        int end = Math.max(point, scalar.getEndMark().map(Mark::getIndex).orElse(0));
        offset = source.offsetByCodePoints(offset, end - point);
        point = end;
        int next = offset;
        while (source.startsWith(" ", next) || source.startsWith("\t", next)) {
            next++;
        }
        if (!source.startsWith("#", next)) {
            return "";
        }
        int lineEnd = source.indexOf('\n', next);
        return source.substring(offset, lineEnd < 0 ? source.length() : lineEnd).stripTrailing();
    }

    private Yaml collection(CollectionStartEvent start, int line, int level) {
        if (level > MAX_LEVELS) {
            throw new Refusal(
                    line,
                    "The file is nested more than " + MAX_LEVELS + " levels deep. Check its brackets and indentation.");
        }
        long before = size;
        size += Yaml.OVERHEAD;
        List<Yaml> items = new ArrayList<>();
        for (Event next = events.next(); !(next instanceof CollectionEndEvent); next = events.next()) {
            items.add(value((NodeEvent) next, level + 1));
        }
        return start instanceof MappingStartEvent
                ? new Yaml.Pairs(line, size - before, pairs(items))
                : new Yaml.Items(line, size - before, List.copyOf(items));
    }

    /** Pairs keys with their values, and applies the merge key {@code <<}. */
    private static List<Yaml.Pair> pairs(List<Yaml> items) {
        List<Yaml.Pair> pairs = new ArrayList<>();
        List<Yaml> merged = new ArrayList<>();
        for (int i = 0; i < items.size(); i += 2) {
            Yaml value = items.get(i + 1);
            if (!(items.get(i) instanceof Yaml.Text key)) {
                throw new NeedsQuotes(items.get(i).line()); // such as {{ name }} of a template
            } else if (key.isPlain() && key.text().equals("<<")) {
                merged.addAll(value instanceof Yaml.Items list ? list.items() : List.of(value));
            } else {
                pairs.add(new Yaml.Pair(key, value));
            }
        }
        Set<String> present = new HashSet<>();
        pairs.forEach(pair -> present.add(pair.key().text()));
        for (Yaml other : merged) {
            if (!(other instanceof Yaml.Pairs mapping)) {
                throw new Refusal(
                        other.line(),
                        "<< can only merge a mapping. Write <<: *NAME, where NAME is the anchor of a mapping.");
            }
            List<Yaml.Pair> missing = mapping.pairs().stream()
                    .filter(pair -> !present.contains(pair.key().text()))
                    .toList();
            missing.forEach(pair -> present.add(pair.key().text()));
            pairs.addAll(missing);
        }
        return List.copyOf(pairs);
    }
}
