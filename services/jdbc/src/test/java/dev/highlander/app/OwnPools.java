package dev.highlander.app;

import com.zaxxer.hikari.HikariDataSource;

/** Pools as an application may have them. */
public final class OwnPools {
    private OwnPools() {}

    /** Makes its password by itself, in a class that no other package sees. */
    public static HikariDataSource withPassword(String password) {
        return new HikariDataSource() {
            @Override
            public String getPassword() {
                return password;
            }
        };
    }
}
