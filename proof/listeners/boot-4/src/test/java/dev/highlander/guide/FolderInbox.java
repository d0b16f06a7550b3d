package dev.highlander.guide;

import dev.highlander.spring.ClusterSingleton;
import java.io.File;
import java.io.FileInputStream;
import java.io.InputStream;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.dsl.Pollers;
import org.springframework.integration.file.dsl.Files;
import org.springframework.util.function.ThrowingConsumer;

@Configuration
public class FolderInbox {
    public interface Orders {
        void handle(InputStream order) throws Exception;
    }

    @Bean
    @ClusterSingleton("folder")
    IntegrationFlow folder(@Value("${orders.folder}") File folder, Orders orders) {
        var source = Files.inboundAdapter(folder).patternFilter("*.csv").preventDuplicates(false);
        ThrowingConsumer<File> handler = file -> {
            try (InputStream order = new FileInputStream(file)) {
                orders.handle(order);
            }
            java.nio.file.Files.delete(file.toPath());
        };
        var poller = Pollers.fixedDelay(1000).maxMessagesPerPoll(100);
        return IntegrationFlow.from(source, adapter -> adapter.poller(poller))
                .handle(message -> handler.accept((File) message.getPayload()))
                .get();
    }
}
