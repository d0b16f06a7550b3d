package dev.highlander.cli.place;

import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.input.PrintableText;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.DriverPropertyInfo;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Properties;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.TreeSet;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/** The folder with the jars that do not come with highlander: JDBC drivers other than Postgres's, and lock services. */
final class Drivers {
    /** The default folder, for all users of this machine. */
    static final Path USUAL_FOLDER = Path.of("/usr/local/lib/highlander/drivers");

    private final Path folder;
    private final @Nullable String jdbcUrl;

    /** {@code jdbcUrl} is the URL that needs a JDBC driver, or null if the lock service needs none. */
    Drivers(Path folder, @Nullable String jdbcUrl) {
        this.folder = folder;
        this.jdbcUrl = jdbcUrl;
    }

    /** Returns a class loader for the lock services in {@code folder}. They see the classes of highlander. */
    static ClassLoader lockServices(Path folder) {
        return new URLClassLoader(jars(folder), Drivers.class.getClassLoader());
    }

    /**
     * Makes sure that {@link DriverManager} has a driver for the URL, if it needs one.
     *
     * @throws FailedException if neither highlander nor the folder has such a driver
     */
    void loadJdbcDriver() {
        if (jdbcUrl != null && !hasDriver(jdbcUrl) && !load(jdbcUrl, folder)) {
            throw FailedException.usage("The folder " + PrintableText.of(folder.toString())
                    + (Files.isDirectory(folder)
                            ? " has no JDBC driver for "
                            : " does not exist. It is for the JDBC driver of ")
                    + kind(jdbcUrl) + ". Put the driver's jar there, or name another folder by --drivers.");
        }
    }

    /** Returns the scheme alone, such as {@code jdbc:mysql}, because the rest of a URL may contain a password. */
    private static String kind(String url) {
        return PrintableText.of(url.replaceFirst("(?s)^(jdbc:[^:/]*).*", "$1"));
    }

    private static boolean hasDriver(String url) {
        try {
            return DriverManager.getDriver(url) != null;
        } catch (SQLException _) {
            return false;
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private static boolean load(String url, Path folder) {
        // Isolate the driver from highlander's libraries, because it may need other versions of them.
        ClassLoader loader = new URLClassLoader(jars(folder), ClassLoader.getPlatformClassLoader());
        Iterator<Driver> drivers = ServiceLoader.load(Driver.class, loader).iterator();
        while (true) {
            try {
                if (!drivers.hasNext()) {
                    return false;
                }
                Driver driver = drivers.next();
                if (driver.getClass().getClassLoader() == loader && driver.acceptsURL(url)) {
                    DriverManager.registerDriver(new Loaded(driver));
                    return true;
                }
            } catch (ServiceConfigurationError | SQLException _) {
                // A driver for another database may lack a library.
            }
        }
    }

    private static URL[] jars(Path folder) {
        List<URL> jars = new ArrayList<>();
        try (DirectoryStream<Path> found = Files.newDirectoryStream(folder, "*.jar")) {
            TreeSet<Path> sorted = new TreeSet<>();
            found.forEach(sorted::add);
            for (Path jar : sorted) {
                jars.add(jar.toUri().toURL());
            }
        } catch (IOException _) {
            return new URL[0]; // The caller reports the missing driver.
        }
        return jars.toArray(URL[]::new);
    }

    /** {@link DriverManager} hides a driver from callers that can't load its class, so this wrapper stands in for it. */
    private record Loaded(Driver driver) implements Driver {
        @Override
        public @Nullable Connection connect(String url, Properties info) throws SQLException {
            return driver.connect(url, info);
        }

        @Override
        public boolean acceptsURL(String url) throws SQLException {
            return driver.acceptsURL(url);
        }

        @Override
        public DriverPropertyInfo[] getPropertyInfo(String url, Properties info) throws SQLException {
            return driver.getPropertyInfo(url, info);
        }

        @Override
        public int getMajorVersion() {
            return driver.getMajorVersion();
        }

        @Override
        public int getMinorVersion() {
            return driver.getMinorVersion();
        }

        @Override
        public boolean jdbcCompliant() {
            return driver.jdbcCompliant();
        }

        @Override
        public Logger getParentLogger() throws SQLFeatureNotSupportedException {
            return driver.getParentLogger();
        }
    }
}
