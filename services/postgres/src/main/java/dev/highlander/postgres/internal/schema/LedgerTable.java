package dev.highlander.postgres.internal.schema;

import dev.highlander.lock.Namespace;
import java.util.regex.Pattern;

/**
 * The table of a ledger. Each namespace has its own, so the catalog shows which ones have a ledger.
 *
 * @param schema the schema that it is in
 * @param name its name
 */
public record LedgerTable(String schema, String name) {
    private static final Pattern PLAIN = Pattern.compile("[a-z0-9_]{1,40}");

    /**
     * The name of the namespace's table, in any schema. It must never change, because old and new versions must share the
     * table.
     */
    public static String nameOf(Namespace namespace) {
        if (namespace.equals(Namespace.DEFAULT)) {
            return "highlander_ledger";
        }
        return PLAIN.matcher(namespace.name()).matches()
                ? "highlander_ledger_" + namespace.name()
                : "highlander_ledgers_" + Channels.hash(namespace);
    }

    /** Returns the qualified and quoted name, for a statement. */
    public String sql() {
        return quoted(schema) + "." + quoted(name);
    }

    public static String quoted(String identifier) {
        return "\"" + identifier.replace("\"", "\"\"") + "\"";
    }

    @Override
    public String toString() {
        return schema + "." + name;
    }
}
