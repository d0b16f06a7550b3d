package dev.highlander.spring.internal.messaging.pollers.sources;

import static dev.highlander.spring.internal.LibraryName.COMPOSITE_FILTER_PARTS;
import static dev.highlander.spring.internal.LibraryName.FILTER_STORE;
import static dev.highlander.spring.internal.LibraryName.SIMPLE_STORE_MAP;

import dev.highlander.spring.internal.LibraryName;
import dev.highlander.spring.internal.PrivateFields;
import java.lang.reflect.Array;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.springframework.integration.file.filters.AbstractPersistentAcceptOnceFileListFilter;
import org.springframework.integration.file.filters.AcceptOnceFileListFilter;
import org.springframework.integration.file.filters.CompositeFileListFilter;
import org.springframework.integration.file.filters.ExpressionFileListFilter;
import org.springframework.integration.file.filters.FileListFilter;
import org.springframework.integration.file.filters.ResettableFileListFilter;
import org.springframework.integration.file.filters.ReversibleFileListFilter;
import org.springframework.integration.metadata.PropertiesPersistingMetadataStore;
import org.springframework.integration.metadata.SimpleMetadataStore;
import org.springframework.util.CollectionUtils;

/** The filters of a source of files. Some remember each file that they have let through, and never offer it again. */
record FileFilters(List<Object> all) {
    /** Reads the filter of a scanner, a synchronizer or a streaming source. */
    static FileFilters of(Object owner, LibraryName field) {
        return new FileFilters(
                PrivateFields.get(owner, field).map(FileFilters::flatten).orElse(List.of()));
    }

    private static List<Object> flatten(Object filter) {
        if (!(filter instanceof CompositeFileListFilter)) {
            return List.of(filter);
        }
        Collection<Object> parts = PrivateFields.require(filter, COMPOSITE_FILTER_PARTS);
        return parts.stream().flatMap(part -> flatten(part).stream()).toList();
    }

    /** False also if only the application's own code may remember files. */
    boolean remembers() {
        return !resettable().isEmpty();
    }

    boolean remembersInStore() {
        return !resettable().stream().allMatch(FileFilters::isInMemory);
    }

    /** Returns whether the next scan offers the file again. */
    boolean forget(Object file) {
        // Beside a persistent filter, the application's own need not remember anything, and may need the whole list.
        if (!remembersInStore()
                && !all.stream().filter(FileFilters::isOpaque).allMatch(filter -> acceptsAgain(filter, file))) {
            return false;
        }
        // Only the store counts for the next holder, and it shows a file only after the poll's commit.
        if (remembersInStore() && !removeFrom(filter -> !isInMemory(filter), file)) {
            return false;
        }
        return removeFrom(FileFilters::isInMemory, file) || remembersInStore() || !remembers();
    }

    /** Unlike {@link #forget}, this asks no filter of the application, which could claim the file anew after a rollback. */
    void reset(Object file) {
        removeFrom(FileFilters::isInMemory, file);
        removeFrom(filter -> !isInMemory(filter), file);
    }

    private boolean removeFrom(Predicate<Object> filters, Object file) {
        boolean isRemoved = false;
        for (ResettableFileListFilter<Object> filter : resettable()) {
            isRemoved |= filters.test(filter) && filter.remove(file);
        }
        return isRemoved;
    }

    /** Whether Spring can make these filters forget the rest of a list after a failed transfer. */
    boolean canRollBack() {
        return resettable().stream().allMatch(ReversibleFileListFilter.class::isInstance)
                && (remembersInStore() || all.stream().noneMatch(FileFilters::isOpaque));
    }

    /** Whether a streaming source can show these filters each file only when it sends that file. */
    boolean takeSingleFiles() {
        return all.stream().allMatch(filter -> ((FileListFilter<?>) filter).supportsSingleFileFiltering());
    }

    /** Whether a call to these filters may wait for a store. */
    boolean mayBlock() {
        return remembersInStore() || all.stream().anyMatch(FileFilters::isOpaque);
    }

    /** Whether the filter runs the application's code and can't be reset. It may only match names, or claim each file in a database. */
    private static boolean isOpaque(Object filter) {
        return !(filter instanceof ResettableFileListFilter)
                && (filter instanceof ExpressionFileListFilter
                        || !filter.getClass().getName().startsWith("org.springframework."));
    }

    @SuppressWarnings("unchecked") // the file comes from the filter's own source
    private static boolean acceptsAgain(Object filter, Object file) {
        Object[] files = (Object[]) Array.newInstance(file.getClass(), 1);
        files[0] = file;
        return filter instanceof FileListFilter
                && !CollectionUtils.isEmpty(((FileListFilter<Object>) filter).filterFiles(files));
    }

    @SuppressWarnings("unchecked") // they get only the files of their own source
    private List<ResettableFileListFilter<Object>> resettable() {
        return all.stream()
                .filter(ResettableFileListFilter.class::isInstance)
                .map(filter -> (ResettableFileListFilter<Object>) filter)
                .toList();
    }

    /** A {@code SimpleMetadataStore} may wrap a distributed map. A store of properties reads its file only at the start. */
    private static boolean isInMemory(Object filter) {
        if (!(filter instanceof AbstractPersistentAcceptOnceFileListFilter)) {
            return filter instanceof AcceptOnceFileListFilter;
        }
        Object store = PrivateFields.require(filter, FILTER_STORE);
        return store instanceof PropertiesPersistingMetadataStore
                || (store.getClass() == SimpleMetadataStore.class
                        && PrivateFields.require(store, SIMPLE_STORE_MAP) instanceof ConcurrentHashMap);
    }
}
