package dev.highlander.spring.internal.locks;

import java.util.List;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;

/** Marks application contexts that Spring's test framework makes. Nothing else ever loads this class. */
final class TestContextMark implements ContextCustomizerFactory {
    static final String BEAN = "highlanderTestContextMark";

    /** A record, so that all marks are equal. Spring shares a context only among tests whose customizers are equal. */
    private record Mark() implements ContextCustomizer {
        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
            context.getBeanFactory().registerSingleton(BEAN, this);
        }
    }

    @Override
    public ContextCustomizer createContextCustomizer(
            Class<?> test, List<ContextConfigurationAttributes> configuration) {
        return new Mark();
    }
}
