package io.streamwright.opentelemetry;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.context.Context;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Finds the context in which OpenTelemetry's instrumentations do nothing, as its exporters use it for their own requests. */
final class Suppression {
    /**
     * The class has moved from {@code internal} to {@code impl}, and an application chooses its versions of the agent and the
     * API apart. An agent from before the move does not see calls of the new class, so its own copy comes first.
     */
    private static final List<String> CLASSES = List.of(
            "io.opentelemetry.javaagent.shaded.io.opentelemetry.api.internal.InstrumentationUtil",
            "io.opentelemetry.api.impl.InstrumentationUtil",
            "io.opentelemetry.api.internal.InstrumentationUtil");

    private Suppression() {}

    static Context context() {
        Context[] found = {Context.root()};
        Context.root()
                .wrap(() -> runSuppressed(() -> found[0] = Context.current()))
                .run();
        return found[0];
    }

    private static void runSuppressed(Runnable action) {
        List<ReflectiveOperationException> failures = new ArrayList<>();
        for (String name : CLASSES) {
            try {
                Class.forName(name, true, OpenTelemetry.class.getClassLoader())
                        .getMethod("suppressInstrumentation", Runnable.class)
                        .invoke(null, action);
                return;
            } catch (ReflectiveOperationException e) {
                failures.add(e);
            }
        }
        LoggerFactory.getLogger(Suppression.class)
                .warn(
                        "this version of opentelemetry-api cannot turn off the instrumentation of Kafka's producer, which"
                                + " then starts a new trace for each output record. Use a version that docs/operate/tracing.md names: {}",
                        failures);
    }
}
