package dev.highlander.jdbc.internal.connection.dbcp9;

import org.postgresql.ds.PGSimpleDataSource;

/** Stands for a later DBCP that has renamed the field with the driver's properties. */
public final class BasicDataSource extends PGSimpleDataSource {
    private static final long serialVersionUID = 1;
}
