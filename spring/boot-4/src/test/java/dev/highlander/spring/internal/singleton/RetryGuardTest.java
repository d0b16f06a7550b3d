package dev.highlander.spring.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.highlander.spring.ClusterSingleton;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;

class RetryGuardTest {
    private final DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
    private final RetryGuard guard = new RetryGuard(beans);

    /** The map stands for the one class, with many methods, that is behind all repositories. A search of it allocates over 100 kB. */
    @Test
    void a_class_is_searched_only_for_the_first_of_its_beans() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        isGuarded("first", proxyOf(new TreeMap<>()));
        List<Advised> proxies =
                Stream.generate(() -> proxyOf(new TreeMap<>())).limit(20).toList();

        long before = threads.getCurrentThreadAllocatedBytes();
        proxies.forEach(proxy -> guard.postProcessAfterInitialization(proxy, "repository"));

        assertThat((threads.getCurrentThreadAllocatedBytes() - before) / proxies.size())
                .isLessThan(50_000);
    }

    @Test
    void each_bean_of_a_class_with_retries_is_guarded() {
        assertThat(isGuarded("one", proxyOf(new Retried()))).isTrue();
        assertThat(isGuarded("other", proxyOf(new Retried()))).isTrue();
    }

    @Test
    void a_singleton_is_guarded_although_other_beans_of_its_class_are_not() throws NoSuchMethodException {
        RootBeanDefinition definition = new RootBeanDefinition(RetryGuardTest.class);
        definition.setFactoryMethodName("relay");
        definition.setResolvedFactoryMethod(RetryGuardTest.class.getDeclaredMethod("relay"));
        beans.registerBeanDefinition("relay", definition);

        assertThat(isGuarded("before", proxyOf(new Plain()))).isFalse();
        assertThat(isGuarded("relay", proxyOf(relay()))).isTrue();
        assertThat(isGuarded("after", proxyOf(new Plain()))).isFalse();
    }

    @ClusterSingleton("relay")
    static Plain relay() {
        return new Plain();
    }

    private boolean isGuarded(String name, Advised proxy) {
        guard.postProcessAfterInitialization(proxy, name);
        return proxy.getAdvisorCount() > 0;
    }

    private static Advised proxyOf(Object target) {
        return (Advised) new ProxyFactory(target).getProxy();
    }

    @Retention(RetentionPolicy.RUNTIME)
    @interface Retry {}

    static class Plain implements Runnable {
        @Override
        public void run() {}
    }

    static class Retried implements Runnable {
        @Retry
        @Override
        public void run() {}
    }
}
