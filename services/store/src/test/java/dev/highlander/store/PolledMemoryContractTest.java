package dev.highlander.store;

import dev.highlander.store.memory.MemoryStore;
import dev.highlander.store.memory.PolledStore;
import dev.highlander.store.spi.Store;
import org.junit.jupiter.api.Tag;

@Tag("drills")
class PolledMemoryContractTest extends MemoryContractTest {
    @Override
    Store connect(MemoryStore shared) {
        return new PolledStore(shared);
    }

    @Override
    protected int turns() {
        return 10;
    }
}
