package dev.highlander.guide;

import dev.highlander.spring.ClusterSingleton;
import jakarta.mail.Flags;
import jakarta.mail.internet.MimeMessage;
import jakarta.mail.search.FlagTerm;
import java.io.Closeable;
import java.io.File;
import java.io.FileInputStream;
import java.io.InputStream;
import java.util.Properties;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.StaticMessageHeaderAccessor;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.dsl.MessageSourceSpec;
import org.springframework.integration.dsl.Pollers;
import org.springframework.integration.file.FileHeaders;
import org.springframework.integration.file.dsl.Files;
import org.springframework.integration.mail.dsl.Mail;
import org.springframework.integration.sftp.dsl.Sftp;
import org.springframework.integration.sftp.filters.SftpSimplePatternFileListFilter;
import org.springframework.integration.sftp.session.SftpRemoteFileTemplate;
import org.springframework.messaging.Message;
import org.springframework.util.function.ThrowingConsumer;

@Configuration
public class Inboxes {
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
        return poll(source, message -> {
            MimeMessage mail = (MimeMessage) message.getPayload();
            orders.handle(mail.getInputStream());
            mail.setFlag(Flags.Flag.SEEN, true);
        });
    }

    @Bean
    @ClusterSingleton("sftp")
    IntegrationFlow sftp(SftpRemoteFileTemplate server, Orders orders) {
        var source = Sftp.inboundStreamingAdapter(server)
                .remoteDirectory("in")
                .filter(new SftpSimplePatternFileListFilter("*.csv")); // patternFilter would remember the files
        return poll(source, message -> {
            try (InputStream order = (InputStream) message.getPayload()) {
                orders.handle(order);
            }
            server.remove("in/" + message.getHeaders().get(FileHeaders.REMOTE_FILE));
        });
    }

    @Bean
    @ClusterSingleton("folder")
    IntegrationFlow folder(@Value("${orders.folder}") File folder, Orders orders) {
        var source = Files.inboundAdapter(folder).patternFilter("*.csv").preventDuplicates(false);
        return poll(source, message -> {
            File file = (File) message.getPayload();
            try (InputStream order = new FileInputStream(file)) {
                orders.handle(order);
            }
            java.nio.file.Files.delete(file.toPath());
        });
    }

    private static IntegrationFlow poll(MessageSourceSpec<?, ?> source, ThrowingConsumer<Message<?>> handler) {
        ThrowingConsumer<Message<?>> closing = message -> {
            Closeable connection = StaticMessageHeaderAccessor.getCloseableResource(message);
            try (connection) {
                handler.accept(message);
            }
        };
        var poller = Pollers.fixedDelay(1000).maxMessagesPerPoll(100);
        return IntegrationFlow.from(source, adapter -> adapter.poller(poller))
                .handle(message -> closing.accept(message))
                .get();
    }
}
