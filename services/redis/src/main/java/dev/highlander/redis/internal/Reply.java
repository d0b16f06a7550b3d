package dev.highlander.redis.internal;

import dev.highlander.store.spi.Content;
import dev.highlander.store.spi.Item;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** An answer of {@code store.lua}. Its first part names the outcome. */
record Reply(List<?> parts) {
    private static final int FIRST_FACT = 6;

    boolean is(String outcome) {
        return text(0).equals(outcome);
    }

    String text(int index) {
        return Link.text(parts.get(index));
    }

    List<Item> items() {
        return ((List<?>) parts.get(1))
                .stream().map(each -> item((List<?>) each)).toList();
    }

    /** A record that was edited has no content. */
    private static Item item(List<?> record) {
        String name = Link.text(record.get(0));
        String version = Link.text(record.get(1));
        List<String> words = Link.texts(record.get(2));
        if (words.size() < FIRST_FACT) {
            return new Item(name, version, version, new Content("", 0, 0, 0, Map.of()));
        }
        Map<String, String> facts = new HashMap<>();
        for (int i = FIRST_FACT; i + 1 < words.size(); i += 2) {
            facts.put(words.get(i), words.get(i + 1));
        }
        Content content = new Content(
                words.get(2),
                Long.parseLong(words.get(3)),
                Long.parseLong(words.get(4)),
                Long.parseLong(words.get(5)),
                facts);
        return new Item(name, words.get(0), version, content);
    }

    /** The arguments of a write. The script stores the content behind a birth and a random id. */
    static List<String> arguments(String name, String version, Content content) {
        List<String> words = new ArrayList<>(List.of(name, version, content.holder()));
        words.addAll(List.of("" + content.since(), "" + content.written(), "" + content.seconds()));
        content.facts().forEach((fact, value) -> words.addAll(List.of(fact, value)));
        return words;
    }
}
