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
import org.springframework.integration.file.filters.ChainFileListFilter;
import org.springframework.integration.file.filters.LastModifiedFileListFilter;
import org.springframework.integration.file.filters.SimplePatternFileListFilter;
import org.springframework.util.function.ThrowingConsumer;

@Configuration
public class FolderInbox {
    public interface Orders {
        void handle(InputStream order) throws Exception;
    }

    @Bean
    @ClusterSingleton("folder")
    IntegrationFlow folder(@Value("${orders.folder}") File folder, @Value("${orders.age:10}") long age, Orders orders) {
        var complete = new ChainFileListFilter<File>();
        complete.addFilter(new SimplePatternFileListFilter("*.csv"));
        complete.addFilter(new LastModifiedFileListFilter(age)); // unchanged for that many seconds
        var source = Files.inboundAdapter(folder).filter(complete);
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
