package dev.highlander.spring.internal.connections;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.pool.ProxyConnection;
import dev.highlander.Highlander;
import dev.highlander.internal.singleton.TermFence;
import dev.highlander.internal.singleton.TermFence.Mode;
import dev.highlander.jdbc.datasource.TermDataSource;
import dev.highlander.jdbc.internal.loan.Detaching;
import dev.highlander.jdbc.internal.loan.KnownPool;
import dev.highlander.jdbc.internal.loan.Lender;
import dev.highlander.lock.Locks;
import java.lang.System.Logger.Level;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopConfigException;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;
import org.springframework.core.PriorityOrdered;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Turns each data source of the application into a {@link TermDataSource} for the threads of singletons. A singleton's
 * connections are aborted when its key is lost. Other threads get their connections unchanged, but a {@link HandlerCutOff} may
 * note them.
 *
 * <p>The proxy extends the class of the data source, because applications inject that class. This post-processor runs first, so
 * that all other wrappers wrap the proxy.
 */
public final class TermConnections extends AbstractBeanFactoryAwareAdvisingPostProcessor
        implements SmartInstantiationAwareBeanPostProcessor,
                PriorityOrdered,
                SmartInitializingSingleton,
                DisposableBean {
    private static final long serialVersionUID = 1; // a base class of Spring is serializable

    public static final String BEAN = "highlanderTermConnections";

    private static final System.Logger LOG = System.getLogger("dev.highlander.spring");

    /**
     * Spring's wrappers get no proxy. They may connect only when a connection is used, so even an abort could wait for the
     * database.
     */
    private static final String WRAPPER = "org.springframework.jdbc.datasource.DelegatingDataSource";

    /** The data sources that other beans already hold, because of a circular dependency. Spring refuses a proxy for them. */
    private final transient Set<String> handedOut = ConcurrentHashMap.newKeySet();

    /** The pools that Boot has made, and that the application can reach only by their proxies. It may keep one of its own in a field. */
    private final transient Set<Object> poolsOfBoot = ConcurrentHashMap.newKeySet();

    private final Mode fenceMode;

    /** These are null until the factory is known. */
    private transient @Nullable ConfigurableListableBeanFactory beans;

    private transient @Nullable TakeoverClearing clearing;

    public TermConnections(Mode fenceMode) {
        this.fenceMode = fenceMode;
        advisor = new DefaultPointcutAdvisor(new Methods(), new Tie(poolsOfBoot, fenceMode));
        setProxyTargetClass(true);
        setOrder(HIGHEST_PRECEDENCE);
    }

    boolean fences() {
        return fenceMode != Mode.OFF;
    }

    @Override
    public void setBeanFactory(BeanFactory factory) {
        super.setBeanFactory(factory);
        beans = (ConfigurableListableBeanFactory) factory;
        clearing = new TakeoverClearing(beans, fenceMode == Mode.STRICT);
    }

    @Override
    public void afterSingletonsInstantiated() {
        if (clearing != null) {
            clearing.open();
        }
    }

    @Override
    public void destroy() {
        if (clearing != null) {
            clearing.close();
        }
    }

    @Override
    public Object getEarlyBeanReference(Object bean, String name) {
        if (bean instanceof DataSource) {
            handedOut.add(name);
        }
        return bean;
    }

    /** A data source that can't have a proxy stays as it is; {@link PoolWaitCheck} warns of it. */
    @Override
    @SuppressWarnings("ReferenceEquality")
    public Object postProcessAfterInitialization(Object bean, String name) {
        // Here, because another bean may start a singleton as soon as it has either of the two.
        if (clearing != null && (bean instanceof Highlander node ? node.locks() : bean) instanceof Locks locks) {
            TermFence.configure(locks, fenceMode, clearing);
        }
        if (handedOut.remove(name)) {
            return bean;
        }
        if (bean instanceof Advised proxy && advisor != null && proxy.indexOf(advisor) >= 0) {
            return bean; // another bean's method returned the same object
        }
        try {
            Object proxy = super.postProcessAfterInitialization(bean, name);
            if (proxy != null && proxy != bean) {
                copyPublicFields(name, bean, proxy);
                if (isHikariOfBoot(bean, name)) {
                    poolsOfBoot.add(bean);
                }
            }
            return proxy;
        } catch (AopConfigException e) {
            LOG.log(Level.DEBUG, () -> "The data source \"" + name + "\" can't have a proxy.", e);
            return bean;
        }
    }

    private boolean isHikariOfBoot(Object bean, String name) {
        return KnownPool.of(bean.getClass()) == KnownPool.HIKARI
                && beans != null
                && beans.containsBeanDefinition(name)
                && String.valueOf(beans.getBeanDefinition(name).getFactoryBeanName())
                        .matches("org\\.springframework\\.boot\\..*\\.DataSourceConfiguration.Hikari");
    }

    /** A proxy is a second object, whose fields are empty. It passes on calls, but can't pass on the use of a field. */
    private static void copyPublicFields(String name, Object bean, Object proxy) {
        for (Field field : bean.getClass().getFields()) {
            if (Modifier.isStatic(field.getModifiers())
                    || !field.getDeclaringClass().isInstance(proxy)) {
                continue;
            }
            boolean copied = field.trySetAccessible();
            if (copied) {
                ReflectionUtils.setField(field, proxy, ReflectionUtils.getField(field, bean));
            }
            if (!copied || !Modifier.isFinal(field.getModifiers())) {
                LOG.log(
                        Level.WARNING,
                        "Other beans do not share the public field {0} of the data source \"{1}\", because they get a proxy"
                                + " that aborts the connections of singletons. Replace the field by a getter and a setter.",
                        field.getName(),
                        name);
            }
        }
    }

    private static final class Methods extends StaticMethodMatcherPointcut {
        Methods() {
            setClassFilter(type -> DataSource.class.isAssignableFrom(type) && canHaveProxy(type));
        }

        @Override
        public boolean matches(Method method, Class<?> type) {
            return takesConnection(method) || isOfWrapper(method) || evicts(method);
        }

        /** A final method would run on the proxy itself, whose fields are empty. */
        private static boolean canHaveProxy(Class<?> type) {
            for (Class<?> each = type; each != null && each != Object.class; each = each.getSuperclass()) {
                if (each.getName().equals(WRAPPER)
                        || Arrays.stream(each.getDeclaredMethods()).anyMatch(Methods::isFixed)) {
                    return false;
                }
            }
            return !Modifier.isFinal(type.getModifiers());
        }

        private static boolean isFixed(Method method) {
            int modifiers = method.getModifiers();
            return Modifier.isFinal(modifiers) && Modifier.isPublic(modifiers) && !Modifier.isStatic(modifiers);
        }
    }

    /** A method that returns a type of its own is left out, because a tied connection may not have that type. */
    private static boolean takesConnection(Method method) {
        return method.getName().equals("getConnection") && method.getReturnType() == Connection.class;
    }

    private static boolean isOfWrapper(Method method) {
        return method.getParameterCount() == 1
                && (method.getName().equals("unwrap") || method.getName().equals("isWrapperFor"));
    }

    private static boolean evicts(Method method) {
        return PoolWait.HIKARI
                && method.getParameterCount() == 1
                && method.getName().equals("evictConnection");
    }

    private static final class Tie implements MethodInterceptor {
        private final Set<Object> poolsOfBoot;
        private final Mode modeOfNode;

        Tie(Set<Object> poolsOfBoot, Mode modeOfNode) {
            this.modeOfNode = modeOfNode;
            this.poolsOfBoot = poolsOfBoot;
        }

        @Override
        public @Nullable Object invoke(MethodInvocation call) throws Throwable {
            if (evicts(call.getMethod())) {
                HikariEviction.unwrapArgument(call);
                return call.proceed();
            }
            // Not !takesConnection: Spring has replaced a bridge method by the one with the narrower type.
            if (isOfWrapper(call.getMethod())) {
                if (call.getArguments()[0] == Detaching.class && poolOf(call) != null) {
                    return true;
                }
                return call.getArguments()[0] == TermDataSource.class ? itself(call) : call.proceed();
            }
            try {
                return borrow(call);
            } finally {
                if (PoolWait.HIKARI) {
                    HikariField.show(call);
                }
            }
        }

        /**
         * Answers {@code unwrap} and {@code isWrapperFor}, so that callers can recognize a tied data source through any
         * wrapper.
         */
        private static Object itself(MethodInvocation call) {
            return call.getMethod().getName().equals("unwrap")
                    ? TermDataSource.of((DataSource) ((ProxyMethodInvocation) call).getProxy())
                    : true;
        }

        private Connection borrow(MethodInvocation call) throws SQLException {
            // A proxy whose advice does all the work has no target.
            DataSource source =
                    (DataSource) Objects.requireNonNullElse(call.getThis(), ((ProxyMethodInvocation) call).getProxy());
            PoolDemand demand = PoolDemand.ofCurrentThread();
            KnownPool pool = poolOf(call);
            boolean seesAllBorrows = pool == KnownPool.HIKARI
                    && poolsOfBoot.contains(source)
                    && !HikariUpkeep.leavesTransactions(source);
            // The fence would give a handler a proxy, which such a source does not recognize, and so closes.
            Mode fence = modeOfNode == Mode.DEFAULT && FencedPools.sharesConnection(source) ? Mode.OFF : Mode.DEFAULT;
            return new Lender(source, pool, false, fence, seesAllBorrows).lend(() -> {
                if (demand != null) {
                    demand.warnIfUsedUp(source);
                }
                return proceed(call);
            });
        }

        private static @Nullable KnownPool poolOf(MethodInvocation call) {
            Object source = call.getThis();
            return source == null ? null : KnownPool.of(ClassUtils.getUserClass(source));
        }

        /** Passes each result and each exception on unchanged, even the null of a mock. */
        @SuppressWarnings({"unchecked", "NullAway"})
        private static <E extends Throwable> Connection proceed(MethodInvocation call) throws E {
            try {
                return (Connection) call.proceed();
            } catch (Throwable t) {
                throw (E) t;
            }
        }
    }

    /** A separate class, because HikariCP may be absent. */
    private static final class HikariUpkeep {
        /**
         * Without auto-commit, the test of an idle connection or the reset of its schema begins a transaction. If the fence's marks stayed on
         * that session, a successor would end it as unfinished work.
         */
        static boolean leavesTransactions(DataSource source) {
            HikariDataSource pool = (HikariDataSource) source;
            return !pool.isAutoCommit()
                    && (pool.getSchema() != null
                            || (pool.getConnectionTestQuery() != null && !pool.isIsolateInternalQueries()));
        }
    }

    /** HikariCP evicts only a connection of its own class, and ignores all others. A separate class, because it may be absent. */
    private static final class HikariEviction {
        static void unwrapArgument(MethodInvocation call) {
            if (call.getArguments()[0] instanceof Connection connection && Proxy.isProxyClass(connection.getClass())) {
                try {
                    ((ProxyMethodInvocation) call).setArguments(connection.unwrap(ProxyConnection.class));
                } catch (SQLException _) {
                    // The connection is of another pool, or it is aborted and leaves its pool anyway.
                }
            }
        }
    }

    /**
     * Copies the pool into the proxy's empty field, because Boot's metrics read that field directly. A separate class, because
     * HikariCP may be absent.
     */
    private static final class HikariField {
        private static final @Nullable Field POOL = find();

        private static @Nullable Field find() {
            try {
                Field pool = ReflectionUtils.findField(HikariDataSource.class, "pool");
                if (pool != null) {
                    pool.setAccessible(true);
                }
                return pool;
            } catch (RuntimeException _) {
                return null; // metrics of the pool are missing then
            }
        }

        static void show(MethodInvocation call) throws IllegalAccessException {
            Object proxy = ((ProxyMethodInvocation) call).getProxy();
            if (POOL != null
                    && proxy instanceof HikariDataSource
                    && call.getThis() instanceof HikariDataSource target
                    && POOL.get(proxy) == null) {
                POOL.set(proxy, POOL.get(target));
            }
        }
    }
}
