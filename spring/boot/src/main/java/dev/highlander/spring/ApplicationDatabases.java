package dev.highlander.spring;

import java.util.List;

/** Lists the databases that Boot connects to. Boot 3 and Boot 4 each need their own implementation. */
@FunctionalInterface
public interface ApplicationDatabases {
    /** Returns all databases. There is at most one, unless test or development services add more. */
    List<ApplicationDatabase> all();
}
