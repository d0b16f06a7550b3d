package dev.highlander.spring.internal.messaging;

import dev.highlander.spring.internal.Beans;
import dev.highlander.spring.internal.PrivateFields;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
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

    boolean remembersInMemory() {
        return all.stream().anyMatch(FileFilters::isInMemory);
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
        boolean isForgotten = resettable().isEmpty();
        for (Object filter : resettable()) {
            isForgotten |= Boolean.TRUE.equals(PrivateFields.call(filter, "remove", file));
        }
        return isForgotten;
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

    /** A {@code SimpleMetadataStore} may wrap a distributed map. */
    private static boolean isInMemory(Object filter) {
        if (!is(filter, "AbstractPersistentAcceptOnceFileListFilter")) {
            return is(filter, "AcceptOnceFileListFilter");
        }
        Object store = PrivateFields.require(filter, "store");
        return store.getClass() == SimpleMetadataStore.class
                && PrivateFields.require(store, "metadata") instanceof ConcurrentHashMap;
    }

    private static boolean is(Object filter, String simpleName) {
        return Beans.isA(filter.getClass(), PACKAGE + simpleName);
    }
}
