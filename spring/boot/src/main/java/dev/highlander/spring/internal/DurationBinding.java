package dev.highlander.spring.internal;

import dev.highlander.internal.shared.DurationSyntax;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.convert.DurationStyle;

/** Lets Highlander's own properties and attributes have the durations of its command line, such as {@code 1h30m}, beside Spring's. */
public final class DurationBinding extends AbstractBindHandler {
    private static final ConfigurationPropertyName OURS = ConfigurationPropertyName.of("highlander");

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
            } catch (DateTimeParseException | NumberFormatException | ArithmeticException neither) {
                throw new IllegalArgumentException(e.getMessage() + ". Write it like 30s, 5m or 1h30m.");
            }
        }
    }

    @Override
    public @Nullable Object onFailure(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error) throws Exception {
        return OURS.isAncestorOf(name) && target.getType().resolve() == Duration.class
                ? parse(context.getBinder()
                        .bind(name, Bindable.of(String.class))
                        .orElseThrow(() -> error)
                        .strip())
                : super.onFailure(name, target, context, error);
    }
}
