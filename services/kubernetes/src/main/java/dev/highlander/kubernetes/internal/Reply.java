package dev.highlander.kubernetes.internal;

import java.time.Duration;

/**
 * An answer of the API server, or of a proxy before it.
 *
 * @param retryAfter the pause that the server asks for
 */
public record Reply(int status, Json body, Duration retryAfter) {
    private static final int MAX_MESSAGE_LENGTH = 400;

    public boolean isSuccess() {
        return status / 100 == 2;
    }

    /** Whether the API server itself says that the object {@code name} does not exist. A proxy's 404 proves nothing. */
    public boolean isMissing(String name) {
        return status == 404
                && !lacksNamespace()
                && body.text("details", "name").equals(name);
    }

    /** Whether the namespace does not exist, or is being deleted. */
    public boolean lacksNamespace() {
        return (status == 404 && body.text("details", "kind").equals("namespaces"))
                || body.at("details", "causes").elements().stream()
                        .anyMatch(cause -> cause.text("reason").equals("NamespaceTerminating"));
    }

    /**
     * Whether the object has changed since the version that the request names. A failed test of a JSON patch has the status of an invalid
     * value, but names neither the object nor a field.
     */
    public boolean isConflict() {
        if (status == 422) {
            return body.text("reason").equals("Invalid")
                    && body.text("details", "name").isEmpty()
                    && body.at("details", "causes").elements().stream()
                            .allMatch(cause -> cause.text("field").isEmpty());
        }
        return status == 409 && body.text("reason").matches("Conflict|AlreadyExists");
    }

    /** The status and the server's own words, fit for one line of a log. */
    @Override
    public String toString() {
        String message = body.text("message").replaceAll("\\p{Cntrl}+", " ").strip();
        return status
                + (message.isEmpty()
                        ? ""
                        : " (" + message.substring(0, Math.min(message.length(), MAX_MESSAGE_LENGTH)) + ")");
    }
}
