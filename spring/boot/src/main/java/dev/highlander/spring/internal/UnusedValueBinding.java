package dev.highlander.spring.internal;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * Lets {@code HighlanderProperties} be bound although a value is wrong that this instance may never use. Examples are
 * {@code highlander.redis.servers=${SERVERS}} in a test on lock files, and the command's variable {@code HIGHLANDER_JDBC}.
 *
 * <p>The record then has the default. So code that uses one of these properties reads it by {@link DeclaredProperties}, which refuses
 * the wrong value.
 */
public final class UnusedValueBinding extends AbstractBindHandler {
    /** A group stands for all its properties. */
    private static final List<ConfigurationPropertyName> READ_ON_USE = Stream.of(
                    "abort-connections",
                    "call-patience",
                    "candidate",
                    "fence-transactions",
                    "jdbc",
                    "jobs",
                    "outlast",
                    "page",
                    "postgres.job-records",
                    "postgres.quiet-heartbeats",
                    "postgres.synchronous-heartbeats",
                    "redis",
                    "stop-on-outage",
                    "stored-requests-only")
            .map(name -> ConfigurationPropertyName.of(DeclaredProperties.PREFIX + name))
            .toList();

    public UnusedValueBinding(BindHandler parent) {
        super(parent);
    }

    @Override
    public @Nullable Object onFailure(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error) throws Exception {
        return READ_ON_USE.stream().anyMatch(each -> each.equals(name) || each.isAncestorOf(name))
                ? null
                : super.onFailure(name, target, context, error);
    }
}
