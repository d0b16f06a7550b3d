package dev.highlander.cli.place;

import dev.highlander.lock.LockSettings;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.Stack;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.TypeConversionException;

/**
 * The value of {@code --ledger}. {@code true} or no value keeps the ledger where it is found, and {@code false} keeps none.
 * Any other value names a schema.
 *
 * @param kept whether this node keeps the ledger
 * @param schema the ledger's schema, if one was given
 */
record LedgerOption(boolean kept, Optional<String> schema) {
    static final LedgerOption NONE = new LedgerOption(false, Optional.empty());

    /** Words that other tools accept as booleans. They are most likely not meant as the name of a schema. */
    private static final Set<String> OTHER_SWITCHES = Set.of("yes", "no", "on", "off", "1", "0", "true", "false");

    static final class Converter implements ITypeConverter<LedgerOption> {
        @Override
        public LedgerOption convert(String text) {
            if (!text.equals("true")
                    && !text.equals("false")
                    && OTHER_SWITCHES.contains(text.toLowerCase(Locale.ROOT))) {
                throw new TypeConversionException(
                        "write true or false, or the name of a schema, instead of \"" + text + "\"");
            }
            return switch (text) {
                case "", "true" -> new LedgerOption(true, Optional.empty());
                case "false" -> NONE;
                default -> new LedgerOption(true, Optional.of(text));
            };
        }
    }

    /** Takes only a value that is attached with =, because the next word is another option or the command. */
    static final class Attached implements IParameterPreprocessor {
        @Override
        public boolean preprocess(Stack<String> args, CommandSpec command, ArgSpec option, Map<String, Object> info) {
            if (!"=".equals(info.get("separator"))) {
                args.push("true");
            }
            return false;
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof LedgerOption option && option.kept == kept && option.schema.equals(schema);
    }

    /** Written by hand, because picocli calls it at each start and the generated one is slow to link. */
    @Override
    public int hashCode() {
        return 31 * schema.hashCode() + Boolean.hashCode(kept);
    }

    LockSettings addTo(LockSettings settings) {
        if (!kept) {
            return settings;
        }
        LockSettings withLedger = settings.set("ledger", "true");
        return schema.isPresent() ? withLedger.set("ledger-schema", schema.get()) : withLedger;
    }
}
