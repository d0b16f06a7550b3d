package dev.highlander.listeners;

import dev.highlander.internal.shared.LockScope;
import dev.highlander.lock.Guarantee;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.testkit.FakeLocks;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Optional;
import org.springframework.aop.support.AopUtils;

/** Makes fake locks look like a lock service that never allows two copies, because the fence is off on any other. */
final class FenceableLocks {
    static final String IDENTITY = "production";

    private FenceableLocks() {}

    static Locks of(FakeLocks locks, String namespace) {
        return of(locks, namespace, IDENTITY);
    }

    static Locks of(FakeLocks locks, String namespace, String identity) {
        Optional<LockScope> scope = Optional.of(new LockScope("fake", new Namespace(namespace), identity));
        Object records =
                answering(locks.jobRecords(), Map.of("scope", scope), JobRecords.class, LockScope.Source.class);
        Guarantee own = locks.guarantee();
        Guarantee neverTwo = new Guarantee(true, true, own.lease(), own.bounds());
        return (Locks) answering(locks, Map.of("guarantee", neverTwo, "jobRecords", records), Locks.class);
    }

    private static Object answering(Object target, Map<String, Object> answers, Class<?>... types) {
        return Proxy.newProxyInstance(
                FenceableLocks.class.getClassLoader(),
                types,
                (self, method, arguments) -> answers.containsKey(method.getName())
                        ? answers.get(method.getName())
                        : AopUtils.invokeJoinpointUsingReflection(target, method, arguments));
    }
}
