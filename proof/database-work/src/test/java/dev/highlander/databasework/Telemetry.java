package dev.highlander.databasework;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.context.Context;
import io.opentelemetry.instrumentation.jdbc.OpenTelemetryDriver;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/** Collects the spans and log lines of the statements on the table "invoice". Create it after Boot has set up the logging. */
final class Telemetry extends AppenderBase<ILoggingEvent> {
    private final List<String> logContexts = new CopyOnWriteArrayList<>();
    private final InMemorySpanExporter spans = InMemorySpanExporter.create();
    private final OpenTelemetrySdk sdk = OpenTelemetrySdk.builder()
            .setTracerProvider(SdkTracerProvider.builder()
                    .addSpanProcessor(SimpleSpanProcessor.create(spans))
                    .build())
            .build();

    /** Each statement's span has the name of its parent here, and each log line the job in its MDC. A missing one is "none". */
    record Seen(List<String> spanParents, List<String> logContexts) {}

    Telemetry() {
        OpenTelemetryDriver.install(sdk);
        start();
        for (String name : List.of("p6spy", "jdbc.sqlonly")) {
            Logger logger = (Logger) LoggerFactory.getLogger(name);
            logger.setLevel(Level.INFO);
            logger.setAdditive(false);
            logger.addAppender(this);
        }
    }

    Seen during(String job, Runnable work) {
        spans.reset();
        logContexts.clear();
        Span parent = sdk.getTracer("shop").spanBuilder(job).startSpan();
        MDC.put("job", job);
        try {
            Context.current().with(parent).wrap(work).run();
        } finally {
            MDC.remove("job");
            parent.end();
        }
        List<String> parents = spans.getFinishedSpanItems().stream()
                .filter(span -> span.getName().contains("invoice"))
                .map(span -> span.getParentSpanContext().equals(parent.getSpanContext()) ? job : "none")
                .toList();
        return new Seen(parents, List.copyOf(logContexts));
    }

    @Override
    protected void append(ILoggingEvent line) {
        if (line.getFormattedMessage().contains("invoice")) {
            logContexts.add(line.getMDCPropertyMap().getOrDefault("job", "none"));
        }
    }
}
