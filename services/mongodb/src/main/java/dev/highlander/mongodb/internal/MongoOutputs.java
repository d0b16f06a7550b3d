package dev.highlander.mongodb.internal;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Projections;
import com.mongodb.client.model.UpdateOneModel;
import com.mongodb.client.model.UpdateOptions;
import com.mongodb.client.model.Updates;
import dev.highlander.lock.Key;
import dev.highlander.lock.Namespace;
import dev.highlander.spi.OutputStore;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Function;
import org.bson.BsonDocument;
import org.bson.Document;
import org.bson.conversions.Bson;

/** The output of jobs, with one document for each key. It has a collection of its own, so that it can have its own rights. */
record MongoOutputs(Deployment deployment, Namespace namespace) implements OutputStore {
    static final String COLLECTION = "highlander_output";

    private static final Bson RETAIN = Updates.currentDate("retained");
    private static final Bson EXPIRED =
            Filters.expr(Document.parse("{$lt: ['$retained', {$subtract: ['$$NOW', " + RETENTION.toMillis() + "]}]}"));

    @Override
    public String version(Key key) {
        return find(key, "version")
                .map(found -> Documents.text(found, "version"))
                .orElse("");
    }

    @Override
    public boolean replace(Key key, String expected, String version, byte[] content) {
        Bson old = Filters.and(Filters.eq(id(key)), Filters.eq("version", expected));
        Bson next = Updates.combine(Updates.set("version", version), Updates.set("content", content), RETAIN);
        return ask(outputs -> expected.isEmpty()
                ? Documents.unlessTaken(outputs, new UpdateOneModel<>(old, next, new UpdateOptions().upsert(true)))
                : outputs.updateOne(old, next).getMatchedCount() == 1);
    }

    @Override
    public Optional<byte[]> read(Key key) {
        return find(key, "content")
                .filter(found -> found.isBinary("content"))
                .map(found -> found.getBinary("content").getData());
    }

    @Override
    public void remove(Key key) {
        var _ = ask(outputs -> outputs.deleteOne(Filters.eq(id(key))));
    }

    @Override
    public void retain(Collection<Key> keys) {
        var _ = ask(outputs -> {
            outputs.updateMany(Filters.in("_id", keys.stream().map(this::id).toList()), RETAIN);
            return outputs.deleteMany(EXPIRED);
        });
    }

    private Optional<BsonDocument> find(Key key, String field) {
        return ask(outputs -> Optional.ofNullable(outputs.find(Filters.eq(id(key)))
                .projection(Projections.include(field))
                .first()));
    }

    private <T> T ask(Function<MongoCollection<BsonDocument>, T> request) {
        return deployment.ask(COLLECTION, link -> request.apply(link.collection()));
    }

    private Document id(Key key) {
        return new Document("namespace", namespace.name())
                .append("key", key.normal().toString());
    }
}
