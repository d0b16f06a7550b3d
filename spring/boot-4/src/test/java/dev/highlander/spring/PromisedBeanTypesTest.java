package dev.highlander.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.Aware;
import org.springframework.context.ApplicationContext;

/**
 * A new bean of a library's type can break an application: an injection by that type becomes ambiguous, and a bean with
 * {@code @ConditionalOnMissingBean} disappears.
 */
@Tag("slow")
class PromisedBeanTypesTest {
    private static final String OURS = "dev.highlander.";

    /** The types that the last release needs in a default application. Their packages differ between the lines of Boot. */
    private static final Set<String> RELEASED = Set.of(
            "AbstractAdvisingBeanPostProcessor",
            "AbstractBeanFactoryAwareAdvisingPostProcessor",
            "AopInfrastructureBean",
            "ApplicationListener",
            "AutoCloseable",
            "BeanFactoryPostProcessor",
            "BeanPostProcessor",
            "ClientHttpRequestInterceptor",
            "ConfigurationPropertiesBindHandlerAdvisor",
            "DisposableBean",
            "EventListener",
            "ExchangeFilterFunction",
            "HealthContributor",
            "HealthIndicator",
            "InfoContributor",
            "InstantiationAwareBeanPostProcessor",
            "Lifecycle",
            "MergedBeanDefinitionPostProcessor",
            "Object",
            "Ordered",
            "Phased",
            "PriorityOrdered",
            "ProxyConfig",
            "ProxyProcessorSupport",
            "Record",
            "Serializable",
            "SmartApplicationListener",
            "SmartInitializingSingleton",
            "SmartInstantiationAwareBeanPostProcessor",
            "SmartLifecycle");

    @Test
    void a_default_application_gets_no_bean_of_a_new_library_type(@TempDir Path locks) {
        Fakes.complete()
                .withPropertyValues(
                        "highlander.locks=local",
                        "highlander.local.directory=" + locks,
                        "management.endpoints.web.exposure.include=*")
                .withBean(SimpleMeterRegistry.class, () -> new SimpleMeterRegistry())
                .run(context -> assertThat(libraryTypesOfOurBeans(context))
                        .as("Give a new bean a condition. Add its type here only if no application would inject it.")
                        .contains("HealthIndicator")
                        .isSubsetOf(RELEASED));
    }

    private static Set<String> libraryTypesOfOurBeans(ApplicationContext context) {
        Set<String> names = new TreeSet<>();
        for (String bean : context.getBeanDefinitionNames()) {
            Class<?> type = context.getBean(bean).getClass();
            if (bean.startsWith("highlander") || type.getName().startsWith(OURS)) {
                withSupertypes(type)
                        .filter(each -> !each.getName().startsWith(OURS) && !isMereCallback(each))
                        .forEach(each -> names.add(each.getSimpleName()));
            }
        }
        return names;
    }

    private static boolean isMereCallback(Class<?> type) {
        return type.isInterface() && Aware.class.isAssignableFrom(type);
    }

    private static Stream<Class<?>> withSupertypes(Class<?> type) {
        Stream<Class<?>> parents =
                Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()));
        return Stream.concat(Stream.of(type), parents.flatMap(PromisedBeanTypesTest::withSupertypes));
    }
}
