package dev.highlander.spring.internal.singleton;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.charset.StandardCharsets;
import org.springframework.core.KotlinDetector;
import org.springframework.core.io.ClassPathResource;
import org.springframework.util.ClassUtils;

/** Warns of Kotlin's coroutines before 1.10.2, in which an interrupted {@code runBlocking} does not wait for its work. */
final class Coroutines {
    static final String SAFE_FORM =
            "start the coroutine with async, and in a finally block cancel it and wait for its end,"
                    + " as \"Kotlin coroutines\" in docs/spring/loops.md shows.";

    private static final System.Logger LOG = System.getLogger("dev.highlander.spring");

    private Coroutines() {}

    static void warnIfOld(String origin, Class<?> type) {
        if (KotlinDetector.isKotlinType(type)
                && ClassUtils.isPresent("kotlinx.coroutines.Job", type.getClassLoader())
                && !areKnownToWait(type)) {
            LOG.log(
                    Level.WARNING,
                    origin
                            + " has a singleton in Kotlin, and kotlinx-coroutines seems to be older than 1.10.2, so an interrupted"
                            + " runBlocking returns while its work goes on beside the next copy. If it uses coroutines, upgrade them, or "
                            + SAFE_FORM);
        }
    }

    private static boolean areKnownToWait(Class<?> type) {
        try {
            String version = new ClassPathResource("META-INF/kotlinx_coroutines_core.version", type.getClassLoader())
                    .getContentAsString(StandardCharsets.UTF_8);
            return Version.parse(version.strip()).compareTo(Version.parse("1.10.2")) >= 0;
        } catch (IOException | IllegalArgumentException _) {
            return false;
        }
    }
}
