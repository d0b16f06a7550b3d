package dev.highlander.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/** Compiles examples against this version. */
final class ExampleCompiler {
    /** Surrounds an example that has no imports, and declares the names that it takes for granted. */
    private static final String SURROUNDINGS = """
            import dev.highlander.*;
            import dev.highlander.jdbc.datasource.TermDataSource;
            import dev.highlander.job.*;
            import dev.highlander.lock.*;
            import dev.highlander.spring.ClusterSingleton;
            import dev.highlander.supervisor.*;
            import java.security.Security;
            import java.time.*;
            import java.util.concurrent.*;
            import javax.sql.DataSource;
            import org.springframework.kafka.annotation.KafkaListener;
            import org.springframework.scheduling.annotation.Scheduled;
            class MailRelay {
                Highlander highlander;
                DataSource pool;
                org.springframework.context.Lifecycle consumer;
                String url;
                ZoneId zone;
                static void fetchMail() {}
                static void sendMail() {}
                static void relay(Term term) {}
                static void relay(DataSource database, Term term) {}
                static void report(Instant tick) {}
            """.replace('\n', ' ');

    private ExampleCompiler() {}

    /** Fails with the messages of the compiler. */
    static void compile(List<Example> examples, Path classes, String... options) {
        List<String> all = new ArrayList<>(List.of("-proc:none", "-d", classes.toString()));
        all.addAll(List.of(options));
        List<JavaFileObject> sources =
                examples.stream().map(ExampleCompiler::source).toList();
        StringWriter errors = new StringWriter();

        boolean compiled = ToolProvider.getSystemJavaCompiler()
                .getTask(errors, null, null, all, null, sources)
                .call();

        assertThat(compiled).withFailMessage(errors::toString).isTrue();
    }

    /** Keeps the name and the line numbers of the page, so that an error of the compiler points there. */
    private static JavaFileObject source(Example example) {
        return new SimpleJavaFileObject(example.page().toUri().normalize(), JavaFileObject.Kind.SOURCE) {
            @Override
            public CharSequence getCharContent(boolean ignoreEncodingErrors) {
                return "package " + packageOf(example) + ";" + "\n".repeat(example.line() - 1)
                        + completed(example.code());
            }

            @Override
            public boolean isNameCompatible(String simpleName, Kind kind) {
                return !simpleName.endsWith("-info");
            }
        };
    }

    /** The classes of one page share a package, because they may use each other. */
    static String packageOf(Example example) {
        String scope = example.code().startsWith("import ") ? example.page().toString() : example.toString();
        return scope.replaceAll("\\W", "_");
    }

    /** An example is a whole file, an annotated method, or statements. */
    private static String completed(String code) {
        if (code.startsWith("import ")) {
            return code;
        }
        return SURROUNDINGS
                + (code.startsWith("@") ? code : "void example() throws InterruptedException { " + code + "}") + "}";
    }
}
