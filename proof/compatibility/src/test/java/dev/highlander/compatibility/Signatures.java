package dev.highlander.compatibility;

import static java.util.stream.Collectors.collectingAndThen;
import static java.util.stream.Collectors.joining;

import dev.highlander.Singleton;
import dev.highlander.supervisor.Supervisor;
import java.lang.annotation.Target;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What callers can do with a type, one line each. Members count wherever they are inherited from, so one that moves to a
 * supertype is still there.
 */
final class Signatures {
    private static final String OURS = "dev.highlander.";

    /** Highlander alone implements them, so they may get methods. */
    private static final Set<Class<?>> OF_HIGHLANDER_ALONE = Set.of(Singleton.class, Supervisor.class);

    /** Every class, record and enum has these. */
    private static final Set<String> SELF_EVIDENT =
            Set.of("equals(java.lang.Object)", "hashCode()", "toString()", "values()", "valueOf(java.lang.String)");

    private final Class<?> type;
    private final SortedSet<String> lines = new TreeSet<>();

    private Signatures(Class<?> type) {
        this.type = type;
    }

    static SortedSet<String> of(Class<?> type) {
        Signatures signatures = new Signatures(type);
        signatures.read();
        return signatures.lines;
    }

    private void read() {
        add(
                "is",
                (type.isInterface() ? "an interface" : "a class")
                        + Arrays.stream(type.getTypeParameters())
                                .map(parameter -> parameter + " extends " + types(parameter.getBounds()))
                                .collect(joining(", ", type.getTypeParameters().length == 0 ? "" : " of ", "")));
        Set<Class<?>> supertypes = supertypes();
        supertypes.stream()
                .filter(each -> each != type && Modifier.isPublic(each.getModifiers()))
                .filter(each -> supertypes.stream().noneMatch(other -> isImplied(each, other)))
                .forEach(each -> add("is", each.getName()));
        for (Class<?> each : supertypes) {
            if (each.getName().startsWith(OURS)) {
                Stream.of(each.getDeclaredFields()).filter(this::isOffered).forEach(this::field);
                Stream.of(each.getDeclaredMethods()).filter(this::isOffered).forEach(this::method);
            }
        }
        for (Constructor<?> each : type.getDeclaredConstructors()) {
            constructor(each);
        }
        if (isExtensible() && !OF_HIGHLANDER_ALONE.contains(type)) {
            add("leaves to " + (type.isAnnotation() ? "uses" : "subtypes"), abstractMethods());
        }
        Target target = type.getAnnotation(Target.class);
        if (target != null) {
            Stream.of(target.value()).forEach(place -> add("annotates", place.toString()));
        }
    }

    private void add(String verb, String what) {
        lines.add(type.getName() + " " + verb + " " + what);
    }

    private Set<Class<?>> supertypes() {
        Set<Class<?>> all = new LinkedHashSet<>();
        addSupertypes(type, all);
        return all;
    }

    private static void addSupertypes(Class<?> from, Set<Class<?>> all) {
        if (all.add(from)) {
            if (from.getSuperclass() != null) {
                addSupertypes(from.getSuperclass(), all);
            }
            Stream.of(from.getInterfaces()).forEach(each -> addSupertypes(each, all));
        }
    }

    /** By a type of a library, whose own supertypes are not ours to change. */
    private static boolean isImplied(Class<?> supertype, Class<?> other) {
        return supertype == Object.class
                || (other != supertype && !other.getName().startsWith(OURS) && supertype.isAssignableFrom(other));
    }

    private boolean isExtensible() {
        return !Modifier.isFinal(type.getModifiers())
                && !type.isSealed()
                && (type.isInterface()
                        || Stream.of(type.getDeclaredConstructors()).anyMatch(Signatures::isAccessible));
    }

    private static boolean isAccessible(Member member) {
        return (member.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0 && !member.isSynthetic();
    }

    /** Protected members are of use to subtypes alone, and static ones of interfaces are not inherited. */
    private boolean isOffered(Member member) {
        int modifiers = member.getModifiers();
        boolean inherited = member.getDeclaringClass() == type
                || member instanceof Field
                || !Modifier.isStatic(modifiers)
                || !member.getDeclaringClass().isInterface();
        return isAccessible(member) && inherited && (Modifier.isPublic(modifiers) || isExtensible());
    }

    private void field(Field field) {
        add("has", modifiers(field) + field.getGenericType().getTypeName() + " " + field.getName());
    }

    private void method(Method method) {
        Object byDefault = method.getDefaultValue();
        String signature = signature(method);
        if (SELF_EVIDENT.contains(signature)) {
            return;
        }
        add(
                "has",
                modifiers(method) + method.getGenericReturnType().getTypeName() + " " + signature
                        + (byDefault == null ? "" : " default " + text(byDefault)));
        int fixed = Modifier.STATIC | Modifier.FINAL;
        if (!type.isInterface() && isExtensible() && (method.getModifiers() & fixed) == 0) {
            add("lets subtypes override", signature);
        }
    }

    private void constructor(Constructor<?> constructor) {
        int modifiers = constructor.getModifiers();
        if (Modifier.isPublic(modifiers) && !Modifier.isAbstract(type.getModifiers())) {
            add("has", "new " + signature(constructor));
        }
        if (isAccessible(constructor) && isExtensible()) {
            add("lets subtypes call", "super " + signature(constructor));
        }
    }

    private static String modifiers(Member member) {
        return (Modifier.isPublic(member.getModifiers()) ? "" : "protected ")
                + (Modifier.isStatic(member.getModifiers()) ? "static " : "");
    }

    private static String signature(Executable executable) {
        String name = executable instanceof Method ? executable.getName() : "";
        String parameters = types(executable.getGenericParameterTypes());
        String generics = Arrays.stream(executable.getTypeParameters())
                .map(parameter -> parameter + " extends " + types(parameter.getBounds()))
                .collect(joining(", "));
        String checked = Stream.of(executable.getExceptionTypes())
                .filter(Signatures::isChecked)
                .map(Class::getName)
                .sorted()
                .collect(joining(", "));
        return name + "("
                + (executable.isVarArgs() ? parameters.substring(0, parameters.length() - 2) + "..." : parameters) + ")"
                + (generics.isEmpty() ? "" : " for any " + generics)
                + (checked.isEmpty() ? "" : " throws " + checked);
    }

    private static boolean isChecked(Class<?> exception) {
        return !RuntimeException.class.isAssignableFrom(exception) && !Error.class.isAssignableFrom(exception);
    }

    private static String types(Type... types) {
        return Arrays.stream(types).map(Type::getTypeName).collect(joining(", "));
    }

    private static String text(Object value) {
        return value instanceof Object[] many
                ? Arrays.stream(many).map(Signatures::text).collect(joining(", ", "{", "}"))
                : value instanceof Class<?> one
                        ? one.getName()
                        : value instanceof String ? "\"" + value + "\"" : value.toString();
    }

    /** What a subtype has to implement, or a use of an annotation to say. */
    private String abstractMethods() {
        Map<String, Method> nearest = new LinkedHashMap<>();
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            Stream.of(each.getDeclaredMethods())
                    .filter(Signatures::isAccessible)
                    .forEach(method -> nearest.putIfAbsent(erased(method), method));
        }
        Stream.of(type.getMethods()).forEach(method -> nearest.putIfAbsent(erased(method), method));
        return nearest.values().stream()
                .filter(method -> Modifier.isAbstract(method.getModifiers()) && method.getDefaultValue() == null)
                .filter(method -> !(type.isAnnotation() && method.getDeclaringClass() != type))
                .map(Signatures::signature)
                .sorted()
                .collect(collectingAndThen(joining(", "), all -> all.isEmpty() ? "nothing" : all));
    }

    private static String erased(Method method) {
        return method.getName() + Arrays.toString(method.getParameterTypes());
    }
}
