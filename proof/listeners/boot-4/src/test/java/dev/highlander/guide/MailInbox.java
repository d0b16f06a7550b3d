package dev.highlander.guide;

import dev.highlander.spring.ClusterSingleton;
import jakarta.mail.Flags;
import jakarta.mail.internet.MimeMessage;
import jakarta.mail.search.FlagTerm;
import java.io.Closeable;
import java.io.InputStream;
import java.util.Properties;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.StaticMessageHeaderAccessor;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.dsl.Pollers;
import org.springframework.integration.mail.dsl.Mail;
import org.springframework.messaging.Message;
import org.springframework.util.function.ThrowingConsumer;

@Configuration
public class MailInbox {
    public interface Orders {
        void handle(InputStream order) throws Exception;
    }

    @Bean
    @ClusterSingleton("mailbox")
    IntegrationFlow mailbox(@Value("${orders.imap-url}") String url, Orders orders) {
        String prefix = url.startsWith("imaps") ? "mail.imaps." : "mail.imap.";
        var timeouts = new Properties(); // or a silent server holds up the stop until the JVM is halted
        timeouts.put(prefix + "timeout", "10000");
        timeouts.put(prefix + "connectiontimeout", "10000");
        var source = Mail.imapInboundAdapter(url)
                .javaMailProperties(timeouts)
                .searchTermStrategy((flags, folder) -> new FlagTerm(new Flags(Flags.Flag.SEEN), false))
                .shouldMarkMessagesAsRead(false)
                .autoCloseFolder(false)
                .maxFetchSize(1);
        ThrowingConsumer<Message<?>> handler = message -> {
            Closeable connection = StaticMessageHeaderAccessor.getCloseableResource(message);
            try (connection) {
                MimeMessage mail = (MimeMessage) message.getPayload();
                orders.handle(mail.getInputStream());
                mail.setFlag(Flags.Flag.SEEN, true);
            }
        };
        var poller = Pollers.fixedDelay(1000).maxMessagesPerPoll(100);
        return IntegrationFlow.from(source, adapter -> adapter.poller(poller))
                .handle(message -> handler.accept(message))
                .get();
    }
}
