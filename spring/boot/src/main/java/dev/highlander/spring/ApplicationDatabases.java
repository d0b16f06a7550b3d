package dev.highlander.spring;

import java.util.List;

/** Lists the databases that Boot connects to. Each line of Boot needs its own implementation. */
@FunctionalInterface
public interface ApplicationDatabases {
    /** Returns all databases. There is at most one, unless test or development services add more. */
    List<ApplicationDatabase> all();
}
