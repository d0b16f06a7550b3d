package dev.highlander.war;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.drills.JavaCommand;
import dev.highlander.embedded.PostgresServer;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Redeploys a WAR with the starter in a real Tomcat, which has the log manager that {@code catalina.sh} sets. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class RedeployIT {
    private static final Pattern OF_TOMCAT = Pattern.compile("tomcat-embed-core-|jakarta.annotation-api-");
    private static final Pattern NOT_IN_THE_WAR = Pattern.compile(
            "highlander-(sample|testkit|embedded|drills|spring-boot-test)|tomcat-|junit|h2-|shedlock|spring(-boot)?-test");

    @Test
    void an_undeployed_application_leaves_the_memory(@TempDir Path folder) throws Exception {
        Path war = folder.resolve("war");
        Path lib = Files.createDirectories(war.resolve("WEB-INF/lib"));
        copyClasses(war.resolve("WEB-INF/classes"), Shop.class, Shop.Work.class);
        Path classesOfServer = folder.resolve("classes");
        copyClasses(classesOfServer, Server.class);
        List<String> classPath = new ArrayList<>(List.of(classesOfServer.toString()));
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            String name = new File(entry).getName();
            if (OF_TOMCAT.matcher(name).lookingAt()) {
                classPath.add(entry);
            } else if (name.endsWith(".jar") && !NOT_IN_THE_WAR.matcher(name).lookingAt()) {
                Files.copy(Path.of(entry), lib.resolve(name));
            }
        }
        PostgresServer database = PostgresServer.shared(18);
        List<String> command = JavaCommand.of(
                String.join(File.pathSeparator, classPath),
                Server.class,
                300,
                List.of(folder.resolve("server").toString(), war.toString()));
        command.addAll(
                1,
                List.of(
                        "-XX:SoftRefLRUPolicyMSPerMB=0",
                        "--add-opens=java.base/java.lang=ALL-UNNAMED",
                        "-Djava.util.logging.manager=org.apache.juli.ClassLoaderLogManager",
                        "-Dtomcat.util.scan.StandardJarScanFilter.jarsToSkip=*.jar",
                        "-Dspring.datasource.url=" + database.url(database.newDatabase()),
                        "-Dhighlander.postgres.ledger=true")); // spares each deployment its first wait

        Process tomcat = new ProcessBuilder(command).redirectErrorStream(true).start();
        try {
            assertThat(new String(tomcat.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .contains(Server.COLLECTED);
        } finally {
            tomcat.destroyForcibly().waitFor();
        }
    }

    private static void copyClasses(Path root, Class<?>... types) throws IOException {
        for (Class<?> type : types) {
            String name = type.getName().replace('.', '/') + ".class";
            Files.createDirectories(root.resolve(name).getParent());
            try (InputStream bytes = type.getResourceAsStream("/" + name)) {
                Files.copy(bytes, root.resolve(name));
            }
        }
    }
}
