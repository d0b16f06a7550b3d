package dev.highlander.spring.internal.messaging.pollers.sources;

import static dev.highlander.spring.internal.LibraryName.DOWNLOADS_FOLDER;
import static dev.highlander.spring.internal.LibraryName.FOLDER_SCAN;
import static dev.highlander.spring.internal.LibraryName.SYNCHRONIZER_FILTER;
import static dev.highlander.spring.internal.LibraryName.SYNCHRONIZER_LISTS;
import static dev.highlander.spring.internal.PrivateFields.call;
import static dev.highlander.spring.internal.PrivateFields.require;

import dev.highlander.spring.internal.PrivateFields;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.springframework.integration.file.remote.synchronizer.AbstractInboundFileSynchronizer;
import org.springframework.integration.file.remote.synchronizer.AbstractInboundFileSynchronizingMessageSource;

/** FTP or SFTP with a local folder. Since version 7, a limited fetch also notes the rest of the remote list in its filter. */
record Downloads(AbstractInboundFileSynchronizer<?> synchronizer, Folder local) implements FetchingSource {
    static Downloads of(Object source) {
        return new Downloads(
                ((AbstractInboundFileSynchronizingMessageSource<?>) source).getSynchronizer(),
                new Folder(require(source, DOWNLOADS_FOLDER)));
    }

    @Override
    public Optional<Folder> localFolder() {
        return Optional.of(local);
    }

    @Override
    public List<Fetch> fetches() {
        List<Fetch> all = new ArrayList<>();
        all.add(new Fetch(local.queue(), "downloaded to this instance", Folder::fileOf, null));
        if (PrivateFields.has(synchronizer, SYNCHRONIZER_LISTS)) {
            FileFilters filters = FileFilters.of(synchronizer, SYNCHRONIZER_FILTER);
            Map<String, List<Object>> lists = require(synchronizer, SYNCHRONIZER_LISTS);
            lists.forEach((_, files) -> all.add(new Fetch(files, IN_FILTER, file -> file, filters)));
        }
        return all;
    }

    /** A fetch that has failed midway leaves downloads that are not in the queue, even if an overlapping poll has queued others. */
    void scan(boolean mayBlock) {
        FileFilters filters = local.filters();
        if ((!hasNext() || filters.remembers()) && (mayBlock || !filters.mayBlock())) {
            call(local.source(), FOLDER_SCAN);
        }
    }

    /** Whether the files that a failed fetch has not downloaded are offered again. */
    boolean canEndEarly() {
        return FileFilters.of(synchronizer, SYNCHRONIZER_FILTER).canRollBack();
    }

    @Override
    public boolean offersItemUntilHandled() {
        return local.offersItemUntilHandled();
    }

    @Override
    public Optional<String> warning(boolean hasExecutor) {
        return Optional.of(
                "downloads files to one instance" + STRANDS + FetchingSource.advise(STREAMING_CURE, hasExecutor));
    }
}
