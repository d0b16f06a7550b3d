package dev.highlander.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

/** The settings of docs/checklist.md. */
class ChecklistGuideTest {
    @Test
    void the_settings_of_the_checklist_exist() throws Exception {
        Matcher yaml =
                Pattern.compile("(?s)```yaml\n(.*?)```").matcher(Files.readString(Path.of("../../docs/checklist.md")));
        assertThat(yaml.find()).isTrue();
        PropertySource<?> page = new YamlPropertySourceLoader()
                .load("page", new ByteArrayResource(yaml.group(1).getBytes(StandardCharsets.UTF_8)))
                .get(0);

        HighlanderProperties settings = new Binder(ConfigurationPropertySources.from(page))
                .bind(
                        "highlander",
                        Bindable.of(HighlanderProperties.class),
                        new NoUnboundElementsBindHandler(BindHandler.DEFAULT))
                .get();

        assertThat(settings.namespace()).isEqualTo("orders");
    }
}
