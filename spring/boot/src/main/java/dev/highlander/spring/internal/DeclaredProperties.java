package dev.highlander.spring.internal;

import dev.highlander.spring.HighlanderProperties;
import java.lang.reflect.Parameter;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.Environment;

/**
 * Lists the properties that {@link HighlanderProperties} declares, and reads one at a time. Unlike the record, it refuses a wrong value
 * that {@link UnusedValueBinding} lets pass.
 */
public final class DeclaredProperties {
    static final String PREFIX = "highlander.";

    private static final Map<String, Parameter> BY_NAME = new TreeMap<>();

    static {
        declare(PREFIX, HighlanderProperties.class);
    }

    private final Binder binder;

    public DeclaredProperties(Environment environment) {
        this.binder = Binder.get(environment, new DurationBinding(BindHandler.DEFAULT));
    }

    private static void declare(String prefix, Class<?> group) {
        for (Parameter component : BeanUtils.getResolvableConstructor(group).getParameters()) {
            String name = prefix + DataObjectPropertyName.toDashedForm(component.getName());
            if (component.getType().isRecord()) {
                declare(name + ".", component.getType());
            } else {
                BY_NAME.put(name, component);
            }
        }
    }

    static List<String> names() {
        return List.copyOf(BY_NAME.keySet());
    }

    private static Parameter declarationOf(String name) {
        return Objects.requireNonNull(BY_NAME.get(name), () -> "The property " + name + " is not declared.");
    }

    /** Whether the property is a list or a map. */
    static boolean hasElements(String name) {
        Class<?> type = declarationOf(name).getType();
        return type == List.class || type == Map.class;
    }

    /** Returns a target that binds the property, or each of its elements, without a conversion. */
    static Bindable<?> asText(String name) {
        return Bindable.of(
                ResolvableType.forType(hasElements(name) ? declarationOf(name).getParameterizedType() : String.class));
    }

    /** Returns the value of a property, or else its {@link DefaultValue}. */
    public <T> Optional<T> find(String name, Class<T> type) {
        Optional<DefaultValue> byDefault =
                Optional.ofNullable(declarationOf(name).getAnnotation(DefaultValue.class));
        BindResult<T> given = binder.bind(name, type);
        return given.isBound()
                ? Optional.of(given.get())
                : byDefault.map(
                        text -> ApplicationConversionService.getSharedInstance().convert(text.value()[0], type));
    }

    /** Returns the text of a property without the white space around it. Empty if it is blank. */
    public Optional<String> text(String name) {
        return find(name, String.class).map(String::strip).filter(text -> !text.isEmpty());
    }

    public boolean isOn(String name) {
        return find(name, Boolean.class).orElse(false);
    }
}
