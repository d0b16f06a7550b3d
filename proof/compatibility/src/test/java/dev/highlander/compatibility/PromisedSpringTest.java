package dev.highlander.compatibility;

import dev.highlander.spring.HighlanderEndpoint;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.springframework.asm.ClassReader;
import org.springframework.boot.actuate.endpoint.annotation.DeleteOperation;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.annotation.EndpointWebExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.core.type.MethodMetadata;
import org.springframework.core.type.classreading.SimpleMetadataReaderFactory;
import org.springframework.util.ClassUtils;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The starter of each line of Spring Boot. Classes are read as files, since the class path can have one line only. */
class PromisedSpringTest {
    private static final String OURS = "dev.highlander.";

    private final SortedSet<String> lines = new TreeSet<>();
    private final SimpleMetadataReaderFactory classes = new SimpleMetadataReaderFactory();

    @Test
    void properties_keep_their_names_types_and_defaults() throws IOException {
        for (Resource metadata : all("META-INF/spring-configuration-metadata.json")) {
            try (InputStream json = metadata.getInputStream()) {
                for (JsonNode property : new ObjectMapper().readTree(json).get("properties")) {
                    String name = property.get("name").asString();
                    if (name.contains("highlander")) {
                        JsonNode byDefault = property.get("defaultValue");
                        lines.add(name + ": " + property.get("type").asString()
                                + (byDefault == null ? "" : " = " + byDefault));
                    }
                }
            }
        }
        Promises.in("spring-properties.txt").areExactly(lines);
    }

    @Test
    void applications_find_the_same_beans_by_name_and_type() throws IOException {
        for (Resource imports :
                all("META-INF/spring/org.springframework.boot.autoconfigure.AutoConfiguration.imports")) {
            for (String name :
                    imports.getContentAsString(StandardCharsets.UTF_8).lines().toList()) {
                if (name.startsWith(OURS)) {
                    lines.add(name);
                    beans(name, classes.getMetadataReader(name).getAnnotationMetadata());
                }
            }
        }
        // The modules of the two lines can't be loaded together. They offer only configurations.
        for (Resource file : all("dev/highlander/spring/boot*/*.class")) {
            String name = classes.getMetadataReader(file).getClassMetadata().getClassName();
            try (InputStream bytes = file.getInputStream()) {
                if (Modifier.isPublic(new ClassReader(bytes).getAccess())) {
                    lines.add(name);
                }
            }
        }
        Promises.in("spring-beans.txt").areExactly(lines);
    }

    private void beans(String configuration, AnnotationMetadata type) throws IOException {
        type.getAnnotatedMethods(Bean.class.getName()).forEach(bean -> bean(configuration, bean));
        for (String nested : type.getMemberClassNames()) {
            beans(configuration, classes.getMetadataReader(nested).getAnnotationMetadata());
        }
    }

    private void bean(String configuration, MethodMetadata bean) {
        String type = bean.getReturnTypeName();
        if (!type.startsWith(OURS)
                || (!type.contains(".internal.")
                        && Modifier.isPublic(
                                ClassUtils.resolveClassName(type, null).getModifiers()))) {
            lines.add(configuration + " makes " + bean.getMethodName() + ": " + type);
        }
    }

    @Test
    void the_endpoint_keeps_its_operations() throws Exception {
        operations(HighlanderEndpoint.class);
        for (Resource file : all("dev/highlander/spring/**/*.class")) {
            AnnotationMetadata type = classes.getMetadataReader(file).getAnnotationMetadata();
            if (type.hasAnnotation(EndpointWebExtension.class.getName())) {
                operations(Class.forName(type.getClassName()));
            }
        }
        Promises.in("spring-endpoint.txt").areExactly(lines);
    }

    private void operations(Class<?> endpoint) {
        String id = HighlanderEndpoint.class.getAnnotation(Endpoint.class).id();
        for (Method method : endpoint.getMethods()) {
            String verb = method.isAnnotationPresent(ReadOperation.class)
                    ? "read"
                    : method.isAnnotationPresent(WriteOperation.class)
                            ? "write"
                            : method.isAnnotationPresent(DeleteOperation.class) ? "delete" : "";
            if (!verb.isEmpty()) {
                String line = verb + " " + id;
                for (Parameter parameter : method.getParameters()) {
                    if (isOptional(parameter)) {
                        lines.add(line); // a new optional parameter breaks no request
                    }
                    line += parameter(parameter);
                }
                lines.add(line);
            }
        }
    }

    private static boolean isOptional(Parameter parameter) {
        return Arrays.stream(parameter.getAnnotations())
                .anyMatch(each -> each.annotationType().getSimpleName().equals("Nullable"));
    }

    private static String parameter(Parameter parameter) {
        return parameter.isAnnotationPresent(Selector.class)
                ? "/{" + parameter.getName() + "}"
                : " " + parameter.getName() + "=" + parameter.getType().getName();
    }

    private static Resource[] all(String name) throws IOException {
        return new PathMatchingResourcePatternResolver().getResources("classpath*:" + name);
    }
}
