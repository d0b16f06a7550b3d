package dev.highlander;

import dev.highlander.lock.Claimant;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Loss;
import java.lang.reflect.Proxy;

/** Gives a claimant holds that have seen the end of every earlier term. */
final class SeenEnds implements Claimant {
    private final Claimant claimant;
    private Hold present;

    SeenEnds(Claimant claimant) {
        this.claimant = claimant;
    }

    @Override
    public void granted(Hold hold) {
        present = (Hold) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Hold.class},
                (proxy, method, arguments) ->
                        method.getName().equals("hasSeenEndOf") ? true : method.invoke(hold, arguments));
        claimant.granted(present);
    }

    @Override
    public void startable(Hold hold) {
        claimant.startable(present);
    }

    @Override
    public void lost(Hold hold, Loss why) {
        claimant.lost(present, why);
    }
}
