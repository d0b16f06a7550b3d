package dev.highlander.spring.internal.singleton;

import dev.highlander.lock.Key;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.internal.DurationBinding;
import dev.highlander.spring.internal.SetupException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanExpressionException;
import org.springframework.beans.factory.config.BeanExpressionContext;
import org.springframework.beans.factory.config.BeanExpressionResolver;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.util.StringUtils;

/**
 * Reads the attributes of {@link ClusterSingleton}, with their placeholders and expressions. All methods throw {@link
 * IllegalArgumentException} for a text that they can't read.
 */
record AttributeValues(ConfigurableListableBeanFactory beans) {
    private static final String EXPRESSION = "#{";
    private static final Pattern UNESCAPED_EXPRESSION = Pattern.compile("(?<!\\\\)#\\{");

    /**
     * Evaluates a key only if it begins with an expression. A key with a later expression may be in use as plain text, so an instance that
     * evaluated it would hold another key, and run a second copy.
     *
     * @throws SetupException if the key has a later expression, or a placeholder without a value
     */
    Key key(String attribute, String origin) {
        String text = withProperties(attribute);
        if (text.contains("${") && !attribute.contains("\\${")) {
            throw SingletonProblems.placeholderInKey(origin, text);
        }
        if (text.startsWith(EXPRESSION)) {
            return Key.parse(evaluated(text));
        }
        if (UNESCAPED_EXPRESSION.matcher(text).find()) {
            throw SingletonProblems.expressionInKey(origin, text);
        }
        return Key.parse(text.replace("\\" + EXPRESSION, EXPRESSION));
    }

    /** Empty if the attribute is blank. */
    Optional<Duration> duration(String attribute) {
        return text(attribute).map(DurationBinding::parse);
    }

    /** Like {@link #duration}, with the rule of {@link DurationBinding#parseLimit}. */
    Optional<Duration> limit(String name, String attribute) {
        return text(attribute).map(text -> DurationBinding.parseLimit(name, text));
    }

    /** Empty if the attribute is blank. */
    Optional<Integer> number(String name, String attribute) {
        return text(attribute).map(text -> {
            try {
                return Integer.valueOf(text);
            } catch (NumberFormatException e) {
                throw new IllegalArgumentException(name + " is \"" + text + "\", which is not a whole number.", e);
            }
        });
    }

    /** Empty if the attribute is blank. */
    Optional<Boolean> flag(String name, String attribute) {
        return text(attribute).map(text -> {
            if (!text.equalsIgnoreCase("true") && !text.equalsIgnoreCase("false")) {
                throw new IllegalArgumentException(name + " is \"" + text + "\", which is neither true nor false.");
            }
            return Boolean.valueOf(text);
        });
    }

    /** Empty if the attribute is blank. */
    Optional<String> text(String attribute) {
        return Optional.of(evaluated(withProperties(attribute)).strip()).filter(text -> !text.isEmpty());
    }

    List<String> names(String[] attribute) {
        return Stream.of(attribute)
                .flatMap(each -> Stream.of(evaluated(withProperties(each)).split(",")))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .toList();
    }

    private String withProperties(String text) {
        return Objects.toString(beans.resolveEmbeddedValue(text), "");
    }

    /** Joins the elements of a collection or an array with commas. */
    private String evaluated(String text) {
        BeanExpressionResolver expressions = beans.getBeanExpressionResolver();
        try {
            Object value =
                    expressions == null ? text : expressions.evaluate(text, new BeanExpressionContext(beans, null));
            if (value instanceof Collection<?> several) {
                return StringUtils.collectionToCommaDelimitedString(several);
            }
            return value instanceof Object[] several
                    ? StringUtils.arrayToCommaDelimitedString(several)
                    : Objects.toString(value, "");
        } catch (BeanExpressionException e) {
            throw new IllegalArgumentException(
                    "The expression \"" + text + "\" failed: "
                            + NestedExceptionUtils.getMostSpecificCause(e).getMessage() + ".",
                    e);
        }
    }
}
