package dev.highlander.spring.internal;

import dev.highlander.internal.settings.SpellingSuggestion;
import java.lang.System.Logger.Level;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Warns of unknown properties below {@code highlander}. It runs before the locks are opened, because a typo may keep them from opening. */
public final class PropertyNameCheck implements BeanFactoryPostProcessor {
    private static final System.Logger LOG = System.getLogger("dev.highlander.spring");
    private static final String PREFIX = DeclaredProperties.PREFIX;
    private static final String NAMESPACE = PREFIX + "namespace";

    /** The names of all properties, without their prefix. */
    public static final List<String> KNOWN = DeclaredProperties.names().stream()
            .map(name -> name.substring(PREFIX.length()))
            .toList();

    private static final List<String> WITH_ELEMENTS = KNOWN.stream()
            .filter(name -> DeclaredProperties.hasElements(PREFIX + name))
            .toList();

    private final ConfigurableEnvironment environment;

    public PropertyNameCheck(ConfigurableEnvironment environment) {
        this.environment = environment;
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        unknown()
                .forEach((name, nearest) -> LOG.log(
                        Level.WARNING,
                        "Highlander ignores the unknown property {0}. The nearest known name is {1}.",
                        name,
                        nearest));
    }

    /** Call this before the locks of a deployment are opened, because they would have the default namespace. */
    public void refuseMisspeltNamespace() {
        if (environment.containsProperty(NAMESPACE)) {
            return;
        }
        unknown().forEach((name, nearest) -> {
            if (nearest.equals(NAMESPACE) && isCloseMiss(name.substring(PREFIX.length()))) {
                throw new SetupException(
                        name
                                + " is misspelt, so this instance would not exclude the instances that have that namespace.",
                        "Write " + NAMESPACE
                                + ". If other instances already run with the wrong name, stop them first, or two copies will run.");
            }
        });
    }

    /** Maps each unknown name to the nearest known one. */
    Map<String, String> unknown() {
        Map<String, String> unknown = new TreeMap<>();
        for (PropertySource<?> source : environment.getPropertySources()) {
            for (String name : namesIn(source)) {
                if (isUnknown(name, source)) {
                    unknown.put(name, PREFIX + nearest(name.substring(PREFIX.length())));
                }
            }
        }
        return unknown;
    }

    private static String[] namesIn(PropertySource<?> source) {
        try {
            return source instanceof EnumerablePropertySource<?> listed ? listed.getPropertyNames() : new String[0];
        } catch (IllegalStateException | UnsupportedOperationException _) {
            return new String[0]; // a composite source may have a part that can't be listed
        }
    }

    /**
     * Only a close miss counts among variables and system properties, because others use the prefix there too: the command sets
     * {@code HIGHLANDER_TOKEN}, Kubernetes {@code HIGHLANDER_SERVICE_HOST}, and a build {@code highlander.version}.
     */
    private static boolean isUnknown(String name, PropertySource<?> source) {
        boolean isVariable = source instanceof SystemEnvironmentPropertySource;
        if (!(isVariable ? name.replace('_', '.') : name).regionMatches(true, 0, PREFIX, 0, PREFIX.length())) {
            return false;
        }
        String given = name.substring(PREFIX.length());
        if (isVariable) {
            return !isKnownVariable(letters(given)) && isCloseMiss(given);
        }
        boolean isShared = source.getName().equals(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
        return !isKnown(given) && (isShared ? isCloseMiss(given) : hasValue(name, source));
    }

    /** An empty section of a YAML file appears as a property without a value. */
    private static boolean hasValue(String name, PropertySource<?> source) {
        Object value = source.getProperty(name);
        return value != null && !value.toString().isEmpty() && !Map.of().equals(value);
    }

    private static boolean isKnown(String given) {
        if (KNOWN.contains(given)) {
            return true;
        }
        ConfigurationPropertyName name = ConfigurationPropertyName.adapt(given, '.');
        return KNOWN.stream().map(ConfigurationPropertyName::of).anyMatch(name::equals)
                || WITH_ELEMENTS.stream().map(ConfigurationPropertyName::of).anyMatch(each -> each.isAncestorOf(name));
    }

    private static boolean isKnownVariable(String letters) {
        return KNOWN.stream().anyMatch(each -> letters.equals(letters(each)))
                || WITH_ELEMENTS.stream().anyMatch(each -> letters.startsWith(letters(each)));
    }

    private static boolean isCloseMiss(String given) {
        return distance(given, nearest(given)) <= 1 + given.length() / 12;
    }

    /** Prefers a name whose group was left out, such as {@code postgres.ledger} for {@code ledger}. */
    private static String nearest(String given) {
        return Collections.min(
                KNOWN,
                Comparator.comparingInt(known -> Math.min(
                        distance(given, known), 1 + distance(given, known.substring(known.indexOf('.') + 1)))));
    }

    private static int distance(String given, String known) {
        return SpellingSuggestion.distance(letters(given), letters(known));
    }

    private static String letters(String name) {
        return name.toLowerCase(Locale.ROOT).replace(".", "").replace("-", "").replace("_", "");
    }
}
