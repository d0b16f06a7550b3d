package dev.highlander.spring.internal.messaging.pollers.sources;

import static dev.highlander.spring.internal.LibraryName.FOLDER_IS_WATCHED;
import static dev.highlander.spring.internal.LibraryName.FOLDER_ITEM_FILE;
import static dev.highlander.spring.internal.LibraryName.FOLDER_QUEUE;
import static dev.highlander.spring.internal.LibraryName.FOLDER_SCANNER;
import static dev.highlander.spring.internal.LibraryName.FOLDER_SCANS_EACH_POLL;
import static dev.highlander.spring.internal.LibraryName.SCANNER_FILTER;
import static dev.highlander.spring.internal.PrivateFields.call;
import static dev.highlander.spring.internal.PrivateFields.require;
import static java.util.Objects.requireNonNull;

import dev.highlander.spring.internal.PrivateFields;
import java.io.File;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.springframework.messaging.Message;

/** A folder on this machine. */
record Folder(Object source) implements FetchingSource {
    @Override
    public List<Fetch> fetches() {
        return List.of(new Fetch(queue(), IN_FILTER, Folder::fileOf, filters()));
    }

    @Override
    public Optional<Folder> localFolder() {
        return Optional.of(this);
    }

    Collection<Object> queue() {
        return require(source, FOLDER_QUEUE);
    }

    /** A scanner of the application's own making counts as its own filter. */
    FileFilters filters() {
        Object scanner = requireNonNull(call(source, FOLDER_SCANNER));
        return PrivateFields.has(scanner, SCANNER_FILTER)
                ? FileFilters.of(scanner, SCANNER_FILTER)
                : new FileFilters(List.of(scanner));
    }

    @Override
    public boolean hasNext() {
        return !queue().isEmpty() && require(source, FOLDER_SCANS_EACH_POLL).equals(false);
    }

    @Override
    public Optional<String> warning(boolean hasExecutor) {
        String cure = "only patternFilter with preventDuplicates(false), and remove each handled file.";
        return FetchingSource.warningOf(filters(), this, FetchingSource.advise(cure, hasExecutor));
    }

    @Override
    public Optional<FileMark> markOf(Message<?> message) {
        FileFilters filters = filters();
        return message.getPayload() instanceof File file
                ? Optional.of(new FileMark(file.toString(), filters.remembersInStore(), () -> filters.reset(file)))
                : Optional.empty();
    }

    /** A watch service offers a file once for each event. */
    @Override
    public boolean offersItemUntilHandled() {
        return !filters().remembers() && Boolean.FALSE.equals(call(source, FOLDER_IS_WATCHED));
    }

    static Object fileOf(Object item) {
        return item instanceof File ? item : require(item, FOLDER_ITEM_FILE);
    }
}
