package dev.highlander.mongodb.internal;

import com.mongodb.client.model.Accumulators;
import com.mongodb.client.model.Aggregates;
import dev.highlander.store.spi.Item;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.bson.BsonDocument;
import org.bson.Document;
import org.bson.conversions.Bson;

/**
 * Lists records without fetching those that the node expects. The server reads each record, and sends only the unexpected ones, and the
 * sum of the {@linkplain Fingerprint fingerprints} of all others. So a wrong expectation costs bytes, but never changes the result.
 */
record Difference(List<Item> expected) {
    /** Each unexpected record becomes a group of its own. The sums are decimal, because those of longs would be rounded. */
    List<Bson> query(Bson filter) {
        List<Long> known = expected.stream().map(Documents::fingerprint).toList();
        // Unlike $in, this operator makes a hash table of its list.
        Document index = new Document("$indexOfArray", List.of(known, Fingerprint.OF_STORED));
        Document group = new Document("$cond", List.of(new Document("$lt", List.of(index, 0)), "$$ROOT", false));
        return List.of(
                Aggregates.match(filter),
                Aggregates.group(group, Accumulators.sum("sum", new Document("$toDecimal", Fingerprint.OF_STORED))),
                Aggregates.unset("_id.version"));
    }

    /** Returns all records, or nothing if the sums show that an expected one is missing. */
    Optional<List<Item>> apply(List<BsonDocument> groups) {
        Map<String, Item> all = new TreeMap<>();
        expected.forEach(item -> all.put(item.name(), item));
        BigDecimal unexplained = BigDecimal.ZERO;
        for (BsonDocument group : groups) {
            BigDecimal sum = group.getDecimal128("sum").getValue().bigDecimalValue();
            unexplained = unexplained.add(sum);
            if (group.get("_id") instanceof BsonDocument stored) {
                Item item = Documents.item(stored, sum.longValue());
                all.put(item.name(), item);
            }
        }
        for (Item item : all.values()) {
            unexplained = unexplained.subtract(BigDecimal.valueOf(Documents.fingerprint(item)));
        }
        return unexplained.signum() == 0 ? Optional.of(List.copyOf(all.values())) : Optional.empty();
    }
}
