/**
 * {@link dev.highlander.jdbc.datasource.TermDataSource} ends the database connections of a singleton when its key is lost. It is for
 * all users, and works with any lock service and any JDBC driver.
 */
@NullMarked
package dev.highlander.jdbc.datasource;

import org.jspecify.annotations.NullMarked;
