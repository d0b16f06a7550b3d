package dev.highlander.spring.internal.locks;

import dev.highlander.spring.ApplicationDatabase;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeansException;
import org.springframework.beans.PropertyAccessorFactory;

/** Reads where a data source leads, by the getters that pools, drivers and wrappers have. No connection is asked of it. */
public final class DataSourceUrl {
    private static final List<String> URLS = List.of("jdbcUrl", "url", "URL");
    private static final List<String> INNER = List.of("targetDataSource", "dataSource", "wrappedDataSource");

    private DataSourceUrl() {}

    /** Without user and password; empty if {@code source} does not tell. */
    public static Optional<ApplicationDatabase> of(DataSource source) {
        BeanWrapper settings = PropertyAccessorFactory.forBeanPropertyAccess(source);
        for (String name : URLS) {
            if (read(settings, name) instanceof String url && !url.isBlank()) {
                return Optional.of(new ApplicationDatabase(url, null, null));
            }
        }
        for (String name : INNER) {
            if (read(settings, name) instanceof DataSource inner && inner != source) {
                return of(inner);
            }
        }
        return Optional.empty();
    }

    private static @Nullable Object read(BeanWrapper settings, String name) {
        try {
            return settings.isReadableProperty(name) ? settings.getPropertyValue(name) : null;
        } catch (BeansException e) {
            return null; // the getter failed
        }
    }
}
