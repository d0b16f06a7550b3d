package dev.highlander.kubernetes.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.compatibility.JsonFields;
import dev.highlander.compatibility.Promises;
import dev.highlander.store.internal.protocol.SampleRecords;
import dev.highlander.store.spi.Store;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The Leases of nodes and keys. Notes and jobs have the same names and facts in each store, so the test of Redis records them. */
class PromisedLeasesTest {
    @Test
    void versions_read_each_others_leases() throws IOException {
        List<String> lines = new ArrayList<>();
        SampleRecords.all().forEach((kind, item) -> {
            String lease = Json.write(Leases.creation(Store.LOCKS, item.name(), item.content()));
            assertThat(Leases.item(Json.parse(lease)).content()).isEqualTo(item.content());
            lines.addAll(JsonFields.values(kind, lease));
        });
        Promises.in("leases.txt").areExactly(lines);
    }
}
