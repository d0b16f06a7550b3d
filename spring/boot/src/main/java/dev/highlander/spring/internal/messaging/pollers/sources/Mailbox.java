package dev.highlander.spring.internal.messaging.pollers.sources;

import static dev.highlander.spring.internal.LibraryName.IMAP;
import static dev.highlander.spring.internal.LibraryName.IMAP_MARKS_AS_READ;
import static dev.highlander.spring.internal.LibraryName.IMAP_SEARCH;
import static dev.highlander.spring.internal.LibraryName.RECEIVER;
import static dev.highlander.spring.internal.LibraryName.RECEIVER_DELETES;
import static dev.highlander.spring.internal.LibraryName.RECEIVER_FETCH_SIZE;
import static dev.highlander.spring.internal.LibraryName.RECEIVER_URL;
import static dev.highlander.spring.internal.PrivateFields.call;
import static dev.highlander.spring.internal.PrivateFields.require;

import dev.highlander.spring.internal.PrivateFields;
import jakarta.mail.MessagingException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.springframework.messaging.Message;

/** IMAP or POP3. {@code mails} is the queue of fetched mails. */
record Mailbox(Object receiver, Collection<Object> mails) implements FetchingSource {
    @Override
    public List<Fetch> fetches() {
        return List.of(new Fetch(mails, "marked as read or deleted in " + name(), Mailbox::subjectOf, null));
    }

    /** Returns the URL without its password. A receiver has none if its session names the server. */
    private String name() {
        Optional<Object> url =
                RECEIVER.isInstance(receiver) ? PrivateFields.get(receiver, RECEIVER_URL) : Optional.empty();
        return url.map(each -> each.toString().replaceFirst("(//[^:@]*):.*@", "$1@"))
                .orElse("its mailbox");
    }

    /** Spring's own search leaves out the mails that it has fetched, even if they are unread. POP3 has no marks. */
    @Override
    public boolean offersItemUntilHandled() {
        if (!RECEIVER.isInstance(receiver)
                || require(receiver, RECEIVER_DELETES).equals(true)) {
            return false;
        }
        return !IMAP.isInstance(receiver)
                || (Boolean.FALSE.equals(call(receiver, IMAP_MARKS_AS_READ))
                        && !require(receiver, IMAP_SEARCH).getClass().getName().startsWith("org.springframework."));
    }

    /** The fetch has loaded the subject, so this does not ask the server. */
    private static String subjectOf(Object mail) {
        if (mail instanceof Message<?> message) {
            return "" + message.getHeaders().getOrDefault("mail_subject", subjectOf(message.getPayload()));
        }
        try {
            return mail instanceof jakarta.mail.Message whole ? "" + whole.getSubject() : "a mail";
        } catch (MessagingException e) {
            throw new IllegalStateException("The subject of a fetched mail can't be read.", e);
        }
    }

    @Override
    public Optional<String> warning(boolean hasExecutor) {
        return !RECEIVER.isInstance(receiver)
                        || require(receiver, RECEIVER_FETCH_SIZE).equals(1)
                ? Optional.empty()
                : Optional.of("marks several mails at once" + STRANDS + " Set maxFetchSize(1).");
    }
}
