package dev.highlander.jdbc.internal.loan;

import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.Highlander;
import java.lang.ref.WeakReference;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

class HikariBagTest {
    @Test
    void a_pool_of_the_application_server_does_not_keep_an_undeployed_application_in_memory() throws Exception {
        try (HikariDataSource pool = new HikariDataSource()) {
            WeakReference<ClassLoader> undeployed = askFromOwnCopyOfHighlander(pool);

            await().atMost(Duration.ofSeconds(30)).until(() -> {
                System.gc();
                return undeployed.refersTo(null);
            });
        }
    }

    private static WeakReference<ClassLoader> askFromOwnCopyOfHighlander(DataSource pool) throws Exception {
        URL[] classes = {origin(HikariBag.class), origin(Highlander.class)};
        try (URLClassLoader application = new URLClassLoader(classes, ClassLoader.getPlatformClassLoader())) {
            Method ask = application
                    .loadClass(HikariBag.class.getName())
                    .getDeclaredMethod("offersAtOnce", DataSource.class);
            ask.setAccessible(true);
            ask.invoke(null, pool);
            return new WeakReference<>(application);
        }
    }

    private static URL origin(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation();
    }
}
