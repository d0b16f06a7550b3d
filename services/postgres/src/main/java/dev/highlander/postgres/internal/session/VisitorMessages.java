package dev.highlander.postgres.internal.session;

import dev.highlander.lock.Messages;
import dev.highlander.lock.Notes;

/** The messages of a visit, whose connection also serves the notes. */
public interface VisitorMessages extends Messages {
    /** The notes work until the visit ends. */
    Notes notes();
}
