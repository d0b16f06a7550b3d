package dev.highlander.jdbc.twin;

import java.util.List;

/** A kind of database server, with the SQL that differs between them. */
enum Server {
    POSTGRES,
    MYSQL,
    MARIADB;

    /** The role {@code tenant} may write, but may not take advisory locks. */
    List<String> schema() {
        String numbers = "create table numbers as with recursive up(n) as"
                + " (select 1 union all select n + 1 from up where n < 900) select n from up";
        if (this != POSTGRES) {
            return List.of(
                    "create table orders (id int auto_increment primary key, bills int not null)",
                    "create table audit (entry int)",
                    numbers,
                    "create procedure bill(in step int, out total int) begin update orders set bills = bills + step;"
                            + " select id from orders order by id; select sum(bills) into total from orders; end");
        }
        return List.of(
                "create table orders (id serial primary key, bills int not null)",
                "create table audit (entry int)",
                numbers,
                "create function bill(in step int, out total int) language sql"
                        + " as 'update orders set bills = bills + step; select sum(bills)::int from orders'",
                "create procedure bill_in_steps() language plpgsql as"
                        + " 'begin update orders set bills = 1; commit; update orders set bills = 2; rollback; end'",
                "do 'begin create role tenant; exception when duplicate_object or unique_violation then null; end'",
                "grant all on orders, orders_id_seq to tenant",
                "do $$ declare f regprocedure; begin for f in select oid from pg_proc where proname like 'pg%advisory%'"
                        + " loop execute format('revoke execute on function %s from public', f); end loop; end $$");
    }

    List<String> reset() {
        return List.of(
                "delete from audit",
                "delete from orders",
                "insert into orders values (1, 0), (2, 0), (3, 0)",
                this == POSTGRES ? "select setval('orders_id_seq', 3)" : "alter table orders auto_increment = 4");
    }

    String session() {
        return this == POSTGRES ? "select pg_backend_pid()" : "select connection_id()";
    }

    /** MariaDB can't list named locks without a plugin, but it counts those that it releases. */
    String locks() {
        return this == POSTGRES
                ? "select count(*) from pg_locks where locktype = 'advisory' and pid = pg_backend_pid()"
                : "select release_all_locks()";
    }

    String waitingWrites() {
        return this == POSTGRES
                ? "select count(*) from pg_locks where not granted and pg_backend_pid() = any(pg_blocking_pids(pid))"
                : "select count(*) from information_schema.processlist where db = database() and info like 'update %'";
    }

    /**
     * Queries for what a borrower can inherit. The first one reads what any other query would overwrite. A user variable that
     * is null, as the fence leaves its own, reads like one that was never set.
     */
    List<String> state() {
        if (this == POSTGRES) {
            return List.of(
                    "select current_user, current_setting('transaction_isolation') as isolation,"
                            + " current_setting('transaction_read_only') as read_only,"
                            + " current_setting('lock_timeout') as lock_timeout,"
                            + " (select count(*) from pg_cursors where name <> '') as cursors,"
                            + " (select count(*) from pg_listening_channels()) as channels",
                    "select lastval()");
        }
        return List.of(
                "select found_rows() as found_rows, row_count() as row_count, @@warning_count as warning_count,"
                        + " last_insert_id() as last_insert_id, @@autocommit as autocommit, @@sql_mode as sql_mode",
                this == MYSQL
                        ? "select variable_name from performance_schema.user_variables_by_thread"
                                + " where thread_id = ps_current_thread_id() and variable_value is not null order by 1"
                        : "select variable_name from information_schema.user_variables where variable_value is not null order by 1");
    }
}
