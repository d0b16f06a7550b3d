package dev.highlander.listeners;

import com.icegreen.greenmail.user.GreenMailUser;
import com.icegreen.greenmail.util.GreenMail;
import com.icegreen.greenmail.util.GreenMailUtil;
import com.icegreen.greenmail.util.ServerSetup;
import jakarta.mail.URLName;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/** GreenMail's IMAP server, in the JVM of the tests. */
final class MailServer implements AutoCloseable {
    private final GreenMail server;

    MailServer() {
        ServerSetup address = new ServerSetup(0, "127.0.0.1", "imap");
        address.setServerStartupTimeout(120_000);
        server = new GreenMail(address);
        server.start();
        // GreenMail would drop an idle client after 30 s, while its handler holds a mail. RFC 3501 demands 30 minutes.
        server.getImap().setClientSocketTimeout((int) Duration.ofMinutes(30).toMillis());
    }

    /** Returns the URL of a new mailbox. Each text is the subject and the body of one mail. */
    String mailbox(List<String> texts) {
        String name = UUID.randomUUID().toString();
        server.setUser(name + "@localhost", name, "secret");
        String url = "imap://" + name + ":secret@127.0.0.1:" + port() + "/INBOX";
        deliver(url, texts);
        return url;
    }

    void deliver(String mailbox, List<String> texts) {
        GreenMailUser user = server.getUserManager().getUser(new URLName(mailbox).getUsername());
        texts.forEach(text -> user.deliver(GreenMailUtil.newMimeMessage("Subject: " + text + "\r\n\r\n" + text)));
    }

    int port() {
        return server.getImap().getPort();
    }

    @Override
    public void close() {
        server.stop();
    }
}
