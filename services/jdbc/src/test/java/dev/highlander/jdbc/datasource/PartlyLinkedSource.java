package dev.highlander.jdbc.datasource;

import java.io.InputStream;
import javax.sql.DataSource;
import org.postgresql.ds.PGSimpleDataSource;

/** A data source with a setter for an optional library that is absent. It works, but Java can't list its methods. */
public final class PartlyLinkedSource extends PGSimpleDataSource {
    private static final long serialVersionUID = 1;

    public interface Metrics {}

    public void setMetrics(Metrics unused) {}

    static DataSource of(String url) throws Exception {
        try (InputStream code = PartlyLinkedSource.class.getResourceAsStream("PartlyLinkedSource.class")) {
            Class<?> type = new LoaderWithoutMetrics().define(code.readAllBytes());
            PGSimpleDataSource source =
                    (PGSimpleDataSource) type.getConstructor().newInstance();
            source.setUrl(url);
            return source;
        }
    }

    private static final class LoaderWithoutMetrics extends ClassLoader {
        Class<?> define(byte[] code) {
            return defineClass(PartlyLinkedSource.class.getName(), code, 0, code.length);
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (name.equals(Metrics.class.getName())) {
                throw new ClassNotFoundException(name);
            }
            return PartlyLinkedSource.class.getClassLoader().loadClass(name);
        }
    }
}
