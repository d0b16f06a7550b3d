package dev.highlander.spring.internal;

import dev.highlander.internal.settings.PlaceCheck;
import dev.highlander.internal.settings.UnresolvedVariable;
import dev.highlander.internal.settings.UnresolvedVariable.Kind;
import dev.highlander.lock.Locks;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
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
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySources;

/**
 * Finds each unresolved variable in a property below {@code highlander}, because Boot's binder keeps it as text without a word. The locks
 * refuse one that says where their keys are. All others are logged.
 */
public final class PlaceholderCheck {
    public static final String BEAN = "highlanderPlaceholders";

    private static final System.Logger LOG = System.getLogger("dev.highlander.spring");

    /** The variables that the locks refuse if they use their property. */
    private final List<UnresolvedVariable> harmful = new ArrayList<>();

    private final Set<String> escaped = new HashSet<>();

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

    /** Opens the locks. If they refuse a variable, the failure names its property. */
    public Locks open(Supplier<Locks> locks) {
        try {
            return PlaceCheck.withLiterals(escaped::contains, locks);
        } catch (RuntimeException e) {
            if (NestedExceptionUtils.getMostSpecificCause(e) instanceof PlaceCheck.RefusedException refused) {
                throw refusal(refused.variable());
            }
            warnOfAccepted(); // they may explain the failure
            throw e;
        }
    }

    private SetupException refusal(UnresolvedVariable refused) {
        String harm = harmful.stream()
                .filter(each -> each.text().equals(refused.text()))
                .flatMap(each -> each.harm().stream())
                .collect(Collectors.joining(" "));
        boolean canEscape = !harm.isEmpty() && refused.text().startsWith("${");
        return new SetupException(
                harm.isEmpty() ? refused.harm().orElseThrow() : harm,
                UnresolvedVariable.REMEDY
                        + (canEscape ? " You can instead keep their value by writing a backslash before the ${." : ""));
    }

    /** Logs the variables that the locks have not refused, as in a test, or in the properties of another lock service. */
    public void warnOfAccepted() {
        harmful.forEach(variable -> LOG.log(Level.WARNING, variable.warning()));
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
            Optional<UnresolvedVariable> found = UnresolvedVariable.find(name.toString(), kind, value.toString());
            if (isEscaped) {
                found.map(UnresolvedVariable::text).ifPresent(escaped::add);
            } else if (!hasReported) {
                found.ifPresent(this::report);
            }
            return value;
        }

        private void report(UnresolvedVariable variable) {
            hasReported = true;
            if (variable.harm().isPresent()) {
                harmful.add(variable);
            } else {
                LOG.log(Level.WARNING, variable.warning());
            }
        }
    }
}
