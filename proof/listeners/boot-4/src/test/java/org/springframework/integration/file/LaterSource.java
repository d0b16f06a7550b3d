package org.springframework.integration.file;

import org.springframework.integration.core.MessageSource;
import org.springframework.messaging.Message;

/** Stands for a source that a later version adds to this module. */
public final class LaterSource implements MessageSource<Object> {
    @Override
    public Message<Object> receive() {
        return null;
    }
}
