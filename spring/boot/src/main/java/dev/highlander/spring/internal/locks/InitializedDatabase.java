package dev.highlander.spring.internal.locks;

import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanCurrentlyInCreationException;
import org.springframework.beans.factory.BeanFactory;

/**
 * Marks that the application's own tables exist. Boot creates this bean after Flyway, Liquibase and all scripts. Highlander's
 * tables must come later, because Flyway refuses a new database that already has tables.
 */
public final class InitializedDatabase {
    public static final String BEAN = "highlanderInitializedDatabase";

    /** Makes Boot initialize the database now, unless the initialization itself needs the locks. */
    public static void await(BeanFactory beans) {
        try {
            beans.getBean(BEAN);
        } catch (BeanCreationException e) {
            if (!e.contains(BeanCurrentlyInCreationException.class)) {
                throw e;
            }
            System.getLogger("dev.highlander.spring")
                    .log(
                            System.Logger.Level.WARNING,
                            "The initialization of the database depends on Highlander, so Highlander may create its tables"
                                    + " first. If Flyway refuses a new database, give Highlander's tables a schema of their own.");
        }
    }
}
