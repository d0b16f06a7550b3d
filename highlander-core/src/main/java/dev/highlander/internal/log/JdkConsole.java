package dev.highlander.internal.log;

import java.util.logging.ConsoleHandler;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Reads the setup of the JDK's own logging. Use it only for a logger of that module, because an image from jlink may lack it. */
final class JdkConsole {
    private JdkConsole() {}

    /** Whether a line of the level INFO from the logger {@code name} now reaches standard error. */
    static boolean showsInfo(String name) {
        Logger source = Logger.getLogger(name);
        for (Logger each = source; each != null; each = each.getUseParentHandlers() ? each.getParent() : null) {
            for (Handler handler : each.getHandlers()) {
                if (handler instanceof ConsoleHandler && handler.getLevel().intValue() <= Level.INFO.intValue()) {
                    return source.isLoggable(Level.INFO);
                }
            }
        }
        return false;
    }
}
