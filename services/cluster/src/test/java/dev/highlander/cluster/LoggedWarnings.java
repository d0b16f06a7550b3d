package dev.highlander.cluster;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Records warnings and errors until it is closed. */
final class LoggedWarnings extends Handler {
    final List<String> texts = new CopyOnWriteArrayList<>();
    private final Logger logger;

    /** An empty name stands for everything that is logged. */
    LoggedWarnings(String name) {
        logger = Logger.getLogger(name);
        logger.addHandler(this);
    }

    @Override
    public void publish(LogRecord said) {
        if (said.getLevel().intValue() >= Level.WARNING.intValue()) {
            Object[] parameters = said.getParameters();
            texts.add(parameters == null ? said.getMessage() : String.valueOf(parameters[0]));
        }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
        logger.removeHandler(this);
    }
}
