package dev.highlander.war;

import java.lang.ref.WeakReference;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.catalina.Context;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.core.JreMemoryLeakPreventionListener;
import org.apache.catalina.startup.Tomcat;

/** A Tomcat without a port. It deploys a WAR twice, and says whether the first deployment has left the memory. */
final class Server {
    static final String JOB = "shop.job";
    static final String LOOP = "shop.loop";
    static final String COLLECTED = "The first deployment is collected.";

    private Server() {}

    /** The arguments are a folder for the server, and the unpacked WAR. */
    public static void main(String[] arguments) throws LifecycleException {
        Tomcat tomcat = new Tomcat();
        tomcat.setBaseDir(arguments[0]);
        tomcat.setAddDefaultWebXmlToWebapp(false);
        tomcat.getServer().addLifecycleListener(new JreMemoryLeakPreventionListener());
        tomcat.getHost();
        tomcat.start();

        WeakReference<ClassLoader> first = deployAndUndeploy(tomcat, arguments[1]);
        deployAndUndeploy(tomcat, arguments[1]); // some caches of the JDK keep their latest user
        await("The first deployment stays in memory.", () -> {
            System.gc();
            return first.refersTo(null);
        });
        System.out.println(COLLECTED);
        System.exit(0);
    }

    private static WeakReference<ClassLoader> deployAndUndeploy(Tomcat tomcat, String war) {
        System.clearProperty(JOB);
        System.clearProperty(LOOP);
        Context context = tomcat.addWebapp("/shop", war);
        await("The work has not run.", () -> System.getProperty(JOB) != null && System.getProperty(LOOP) != null);
        WeakReference<ClassLoader> loader =
                new WeakReference<>(context.getLoader().getClassLoader());
        tomcat.getHost().removeChild(context);
        return loader;
    }

    /** The class path of the server has only Tomcat, so it lacks Awaitility. */
    private static void await(String failure, BooleanSupplier condition) {
        long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - end > 0) {
                System.out.println(failure);
                System.exit(1);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
        }
    }
}
