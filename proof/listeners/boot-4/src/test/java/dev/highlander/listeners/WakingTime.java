package dev.highlander.listeners;

import dev.highlander.lock.Locks;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.time.Duration;
import java.time.Instant;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.ProxyFactory;

/** The moment after a long freeze, in which one thread runs and no other has read the clock yet. */
final class WakingTime implements Time {
    private final Time real = Time.system();
    private volatile Thread woken;

    /** From now on, the current thread alone sees that the machine has slept for an hour. */
    void wakeLate() {
        woken = Thread.currentThread();
    }

    /** Shows this time only to the leases of {@code locks}, because Highlander takes any time but the system's for a simulation. */
    Locks hiddenIn(Locks locks) {
        ProxyFactory proxy = new ProxyFactory(locks);
        proxy.addAdvice((MethodInterceptor) call -> call.getMethod().getName().equals("time") ? real : call.proceed());
        return (Locks) proxy.getProxy();
    }

    @Override
    public long nanos() {
        return real.nanos();
    }

    @Override
    public long leap() {
        return real.leap()
                + (Thread.currentThread().equals(woken) ? Duration.ofHours(1).toNanos() : 0);
    }

    @Override
    public Instant instant() {
        return real.instant();
    }

    @Override
    public Agenda agenda(String name) {
        return real.agenda(name);
    }

    @Override
    public Fork fork(String name, Runnable work) {
        return real.fork(name, work);
    }
}
