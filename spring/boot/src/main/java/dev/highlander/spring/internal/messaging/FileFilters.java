package dev.highlander.spring.internal.messaging;

import dev.highlander.spring.internal.Beans;
import dev.highlander.spring.internal.PrivateFields;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.springframework.integration.metadata.PropertiesPersistingMetadataStore;
import org.springframework.integration.metadata.SimpleMetadataStore;
import org.springframework.util.ReflectionUtils;

/** The filters of a source of files. Some remember each file that they have let through, and never offer it again. */
record FileFilters(List<Object> all) {
    private static final String PACKAGE = "org.springframework.integration.file.filters.";

    /** Reads the filter of a scanner, a synchronizer or a streaming source. */
    static FileFilters of(Object owner) {
        return new FileFilters(
                PrivateFields.get(owner, "filter").map(FileFilters::flatten).orElse(List.of()));
    }

    private static List<Object> flatten(Object filter) {
        if (!is(filter, "CompositeFileListFilter")) {
            return List.of(filter);
        }
        Collection<Object> parts = PrivateFields.require(filter, "fileFilters");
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
        // The next holder asks only the store, which may not show the file yet. Until it does, the memory must keep the
        // file too.
        if (remembersInStore() && !removeFrom(filter -> !isInMemory(filter), file)) {
            return false;
        }
        return removeFrom(FileFilters::isInMemory, file) || remembersInStore() || !remembers();
    }

    private boolean removeFrom(Predicate<Object> filters, Object file) {
        boolean isRemoved = false;
        for (Object filter : resettable()) {
            isRemoved |= filters.test(filter) && Boolean.TRUE.equals(PrivateFields.call(filter, "remove", file));
        }
        return isRemoved;
    }

    /** Whether Spring can make these filters forget the rest of a list after a failed transfer. */
    boolean canRollBack() {
        return resettable().stream().allMatch(filter -> is(filter, "ReversibleFileListFilter"))
                && (remembersInStore() || all.stream().noneMatch(FileFilters::isOpaque));
    }

    /** Whether a call to these filters may wait for a store. */
    boolean mayBlock() {
        return remembersInStore() || all.stream().anyMatch(FileFilters::isOpaque);
    }

    /** Whether the filter runs the application's code and can't be reset. It may only match names, or claim each file in a database. */
    private static boolean isOpaque(Object filter) {
        return !is(filter, "ResettableFileListFilter")
                && (is(filter, "ExpressionFileListFilter")
                        || !filter.getClass().getName().startsWith("org.springframework."));
    }

    private static boolean acceptsAgain(Object filter, Object file) {
        Object files = Array.newInstance(file.getClass(), 1);
        Array.set(files, 0, file);
        Method filterFiles = ReflectionUtils.findMethod(filter.getClass(), "filterFiles", Object[].class);
        return filterFiles != null
                && filterFiles.trySetAccessible()
                && ReflectionUtils.invokeMethod(filterFiles, filter, files) instanceof List<?> accepted
                && !accepted.isEmpty();
    }

    private List<Object> resettable() {
        return all.stream()
                .filter(filter -> is(filter, "ResettableFileListFilter"))
                .toList();
    }

    /** A {@code SimpleMetadataStore} may wrap a distributed map. A store of properties reads its file only at the start. */
    private static boolean isInMemory(Object filter) {
        if (!is(filter, "AbstractPersistentAcceptOnceFileListFilter")) {
            return is(filter, "AcceptOnceFileListFilter");
        }
        Object store = PrivateFields.require(filter, "store");
        return store instanceof PropertiesPersistingMetadataStore
                || (store.getClass() == SimpleMetadataStore.class
                        && PrivateFields.require(store, "metadata") instanceof ConcurrentHashMap);
    }

    private static boolean is(Object filter, String simpleName) {
        return Beans.isA(filter.getClass(), PACKAGE + simpleName);
    }
}
