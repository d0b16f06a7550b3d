package dev.highlander.spring.internal.messaging.pollers.sources;

import static dev.highlander.spring.internal.LibraryName.STREAMS_DESCRIBE;
import static dev.highlander.spring.internal.LibraryName.STREAMS_FILTER;
import static dev.highlander.spring.internal.LibraryName.STREAMS_QUEUE;
import static dev.highlander.spring.internal.LibraryName.STREAMS_TEMPLATE;
import static dev.highlander.spring.internal.PrivateFields.call;
import static dev.highlander.spring.internal.PrivateFields.require;
import static java.util.Objects.requireNonNull;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.springframework.integration.file.FileHeaders;
import org.springframework.integration.file.remote.FileInfo;
import org.springframework.integration.file.remote.RemoteFileTemplate;
import org.springframework.messaging.Message;

/** FTP or SFTP without a local folder. Most filters see a file only when it is sent, so nothing else is taken. */
record Streams(Object source) implements FetchingSource {
    FileFilters filters() {
        return FileFilters.of(source, STREAMS_FILTER);
    }

    @Override
    public Optional<FileMark> markOf(Message<?> message) {
        FileFilters filters = filters();
        Map<String, Object> headers = message.getHeaders();
        Runnable removal = () -> entryOf(headers).forEach(filters::reset);
        return filters.remembers()
                ? Optional.of(new FileMark("" + headers.get(FileHeaders.REMOTE_FILE), true, removal))
                : Optional.empty();
    }

    /** Asks the server for the entry by which the filters know a file, because its message has only the name. */
    private Stream<Object> entryOf(Map<String, Object> headers) {
        var template = (RemoteFileTemplate<?>) requireNonNull(call(source, STREAMS_TEMPLATE));
        Object[] entries = template.list((String) requireNonNull(headers.get(FileHeaders.REMOTE_DIRECTORY)));
        List<?> files = (List<?>) requireNonNull(call(source, STREAMS_DESCRIBE, Arrays.asList(entries)));
        return files.stream()
                .map(file -> (FileInfo<?>) file)
                .filter(file -> file.getFilename().equals(headers.get(FileHeaders.REMOTE_FILE)))
                .map(FileInfo::getFileInfo);
    }

    /** Without a persistent filter, the next holder may handle the same files meanwhile. */
    @Override
    public boolean keepsRest() {
        return filters().remembersInStore();
    }

    @Override
    public List<Fetch> fetches() {
        FileFilters filters = filters();
        if (filters.takeSingleFiles()) {
            return List.of();
        }
        UnaryOperator<Object> unwrap = file -> ((FileInfo<?>) file).getFileInfo();
        return List.of(new Fetch(require(source, STREAMS_QUEUE), IN_FILTER, unwrap, filters));
    }

    @Override
    public Optional<String> warning(boolean hasExecutor) {
        return FetchingSource.warningOf(filters(), this, FetchingSource.advise(STREAMING_CURE, hasExecutor));
    }

    @Override
    public boolean offersItemUntilHandled() {
        return !filters().remembers();
    }
}
