package dev.highlander.guide;

import dev.highlander.spring.ClusterSingleton;
import java.io.Closeable;
import java.io.InputStream;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.StaticMessageHeaderAccessor;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.dsl.Pollers;
import org.springframework.integration.file.FileHeaders;
import org.springframework.integration.sftp.dsl.Sftp;
import org.springframework.integration.sftp.filters.SftpSimplePatternFileListFilter;
import org.springframework.integration.sftp.session.SftpRemoteFileTemplate;
import org.springframework.messaging.Message;
import org.springframework.util.function.ThrowingConsumer;

@Configuration
public class SftpInbox {
    public interface Orders {
        void handle(InputStream order) throws Exception;
    }

    @Bean
    @ClusterSingleton("sftp")
    IntegrationFlow sftp(SftpRemoteFileTemplate server, Orders orders) {
        var source = Sftp.inboundStreamingAdapter(server)
                .remoteDirectory("in")
                .filter(new SftpSimplePatternFileListFilter("*.csv")); // patternFilter would remember the files
        ThrowingConsumer<Message<?>> handler = message -> {
            Closeable connection = StaticMessageHeaderAccessor.getCloseableResource(message);
            try (connection) {
                try (InputStream order = (InputStream) message.getPayload()) {
                    orders.handle(order);
                }
                server.remove("in/" + message.getHeaders().get(FileHeaders.REMOTE_FILE));
            }
        };
        var poller = Pollers.fixedDelay(1000).maxMessagesPerPoll(100);
        return IntegrationFlow.from(source, adapter -> adapter.poller(poller))
                .handle(message -> handler.accept(message))
                .get();
    }
}
