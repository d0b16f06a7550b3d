package dev.highlander.postgres.internal.job;

import dev.highlander.lock.Key;
import dev.highlander.lock.Namespace;
import dev.highlander.postgres.internal.schema.Channels;
import dev.highlander.postgres.internal.session.Migrations;
import dev.highlander.postgres.internal.session.PoolRights;
import dev.highlander.postgres.internal.session.Query;
import dev.highlander.postgres.internal.session.SideTables;
import dev.highlander.postgres.internal.session.TableAccess;
import dev.highlander.spi.OutputStore;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/** The rows of one namespace in the table {@code highlander_outputs}, on the connection of the job records. */
final class OutputTable implements OutputStore {
    private static final String OF_KEY = " where namespace = ? and id = ?::uuid";

    private final JobConnection connection;
    private final TableFinder found;
    private final DefaultUse byDefault;
    private final String hash;

    private interface Use<T> {
        T of(Connection on, String table) throws SQLException;
    }

    OutputTable(
            JobConnection connection,
            Namespace namespace,
            TableFinder.User user,
            PoolRights pool,
            Migrations migrations,
            DefaultUse byDefault) {
        this.byDefault = byDefault;
        this.connection = connection;
        this.found = new TableFinder(SideTables.OUTPUTS, namespace, user, pool, migrations, connection.lockMillis());
        this.hash = Channels.hash(namespace);
    }

    @Override
    public String version(Key key) {
        String sql = "select version from %s" + OF_KEY;
        return use(TableAccess.WRITE, (on, table) -> Query.texts(on, within(sql, table), hash, id(key))).stream()
                .findFirst()
                .orElse("");
    }

    @Override
    public boolean replace(Key key, String expected, String version, byte[] content) {
        String insert = "insert into %s (namespace, id, version, retained, content) values (?, ?::uuid, ?, now(), ?)"
                + " on conflict (namespace, id) do nothing";
        String update = "update %s set version = ?, retained = now(), content = ?" + OF_KEY + " and version = ?";
        return expected.isEmpty()
                ? write(insert, hash, id(key), version, content)
                : write(update, version, content, hash, id(key), expected);
    }

    @Override
    public Optional<byte[]> read(Key key) {
        if (!exists()) {
            return Optional.empty();
        }
        String sql = "select content from %s" + OF_KEY;
        List<byte[]> rows = use(
                TableAccess.READ,
                (on, table) -> Query.all(on, within(sql, table), List.of(hash, id(key)), row -> row.getBytes(1)));
        return rows.stream().findFirst();
    }

    @Override
    public void remove(Key key) {
        if (exists()) {
            write("delete from %s" + OF_KEY, hash, id(key));
        }
    }

    @Override
    public void retain(Collection<Key> keys) {
        if (!keys.isEmpty() || exists()) {
            String ids = keys.stream().map(OutputTable::id).collect(Collectors.joining(",", "{", "}"));
            write("update %s set retained = now() where namespace = ? and id = any (?::uuid[])", hash, ids);
            write("delete from %s where retained < now() - ?::interval", RETENTION.toString());
        }
    }

    private boolean exists() {
        return byDefault.hindrance(found).isEmpty() && connection.ask((on, _) -> found.exists(on));
    }

    private boolean write(String sql, Object... parameters) {
        return use(TableAccess.WRITE, (on, table) -> Query.update(on, within(sql, table), parameters) > 0);
    }

    private <T> T use(String privileges, Use<T> use) {
        byDefault.require(found);
        return connection.ask((on, _) -> found.use(on, privileges, table -> use.of(on, table)));
    }

    private String within(String sql, String table) {
        return Query.within(connection.lockMillis(), sql.replace("%s", table));
    }

    private static String id(Key key) {
        return UUID.nameUUIDFromBytes(key.normal().toString().getBytes(StandardCharsets.UTF_8))
                .toString();
    }
}
