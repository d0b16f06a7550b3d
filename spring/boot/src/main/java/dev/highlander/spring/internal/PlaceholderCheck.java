package dev.highlander.spring.internal;

import dev.highlander.internal.settings.UnresolvedVariable;
import dev.highlander.internal.settings.UnresolvedVariable.Kind;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.bind.handler.IgnoreErrorsBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySources;

/** Logs each unresolved variable in a property below {@code highlander}, because Boot's binder keeps it as text without a word. */
public final class PlaceholderCheck {
    public static final String BEAN = "highlanderPlaceholders";

    private static final System.Logger LOG = System.getLogger("dev.highlander.spring");

    private final List<String> problems = new ArrayList<>();

    /** Boot binds from the sources of the {@code configurer} if there is just one. It may know variables that the environment lacks. */
    public PlaceholderCheck(
            ConfigurableEnvironment environment, @Nullable PropertySourcesPlaceholderConfigurer configurer) {
        PropertySources sources =
                configurer == null ? environment.getPropertySources() : configurer.getAppliedPropertySources();
        Binder binder = new Binder(
                ConfigurationPropertySources.from(sources), new PropertySourcesPlaceholdersResolver(sources));
        for (String name : DeclaredProperties.names()) {
            // The code that uses a property reports its other errors.
            binder.bind(name, DeclaredProperties.asText(name), new IgnoreErrorsBindHandler(new Reporter(kindOf(name))));
        }
    }

    private static Kind kindOf(String name) {
        return switch (name.substring(DeclaredProperties.PREFIX.length())) {
            case "node" -> Kind.NODE;
            case "namespace", "cluster.name", "local.directory", "jdbc.schema", "postgres.ledger-schema" -> Kind.SCOPE;
            case "cluster.secret" -> Kind.SECRET;
            case "url", "postgres.url" -> Kind.URL;
            case "postgres.username", "postgres.password", "postgres.properties" -> Kind.LOGIN;
            default -> Kind.OTHER;
        };
    }

    /** The findings that the health shows. */
    public List<String> problems() {
        return List.copyOf(problems);
    }

    private final class Reporter implements BindHandler {
        private final Kind kind;
        private boolean hasReported; // Boot binds each element of a list or a map, and then the whole

        Reporter(Kind kind) {
            this.kind = kind;
        }

        @Override
        public Object onSuccess(ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object value) {
            ConfigurationProperty written = context.getConfigurationProperty();
            boolean isEscaped = written != null && written.getValue().toString().contains("\\${");
            if (!hasReported && !isEscaped) {
                UnresolvedVariable.find(name.toString(), kind, value.toString()).ifPresent(this::report);
            }
            return value;
        }

        private void report(UnresolvedVariable variable) {
            hasReported = true;
            LOG.log(variable.isGuessableSecret() ? Level.ERROR : Level.WARNING, variable.message());
            if (variable.isGuessableSecret()) {
                problems.add(variable.message());
            }
        }
    }
}
