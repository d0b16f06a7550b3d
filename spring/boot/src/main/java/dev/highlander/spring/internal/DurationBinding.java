package dev.highlander.spring.internal;

import dev.highlander.internal.shared.DurationSyntax;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.convert.DurationStyle;

/** Lets Highlander's own properties and attributes have the durations of its command line, such as {@code 1h30m}, beside Spring's. */
public final class DurationBinding extends AbstractBindHandler {
    private static final ConfigurationPropertyName OURS = ConfigurationPropertyName.of("highlander");
    private static final ConfigurationPropertyName STAND_ASIDE = OURS.append("stand-aside");

    public DurationBinding(BindHandler parent) {
        super(parent);
    }

    /** Throws an {@link IllegalArgumentException} if {@code text} has neither form. */
    public static Duration parse(String text) {
        try {
            return DurationStyle.detectAndParse(text);
        } catch (IllegalArgumentException e) {
            try {
                return DurationSyntax.parse(text);
            } catch (DateTimeParseException | NumberFormatException | ArithmeticException _) {
                throw new IllegalArgumentException(e.getMessage() + ". Write it like 30s, 5m or 1h30m.");
            }
        }
    }

    /** Like {@link #parse}, but refuses a bare number from 1 to 999. Spring reads it as milliseconds, but its author means seconds. */
    public static Duration parseLimit(String name, String text) {
        if (text.matches("\\+?0*[1-9]\\d{0,2}")) {
            throw new IllegalArgumentException(
                    name + " is " + text + " without a unit, which would mean less than a second." + " Write " + text
                            + "s for seconds, or " + text + "ms.");
        }
        return parse(text);
    }

    @Override
    public @Nullable Object onSuccess(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
        boolean isLimit = result instanceof Duration && name.equals(STAND_ASIDE);
        return super.onSuccess(
                name, target, context, isLimit ? read(name, context).orElse((Duration) result) : result);
    }

    @Override
    public @Nullable Object onFailure(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error) throws Exception {
        return OURS.isAncestorOf(name) && target.getType().resolve() == Duration.class
                ? read(name, context).orElseThrow(() -> error)
                : super.onFailure(name, target, context, error);
    }

    private static BindResult<Duration> read(ConfigurationPropertyName name, BindContext context) {
        return context.getBinder()
                .bind(name, Bindable.of(String.class))
                .map(String::strip)
                .map(text -> name.equals(STAND_ASIDE) ? parseLimit(name.toString(), text) : parse(text));
    }
}
