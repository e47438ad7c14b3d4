package io.streamwright.benchmarks;

import io.streamwright.benchmarks.path.RecordPath;
import io.streamwright.benchmarks.trial.Engine;
import io.streamwright.examples.Console;
import java.io.IOException;
import java.util.List;
import java.util.Properties;

/** Prints the {@link RecordPath} of both libraries. */
final class RecordPaths {
    private RecordPaths() {}

    static void print(Testbed testbed, Console console) throws IOException, InterruptedException {
        for (Engine engine : List.of(Engine.KS_DEFAULT, Engine.STREAMWRIGHT_KAFKA)) {
            Properties settings = testbed.newApplication(engine);
            settings.putIfAbsent("processing.guarantee", "exactly_once_v2");
            String program = engine.isKafkaStreams() ? "kafkastreams" : "dsl";
            RecordPath path = RecordPath.measure("io.streamwright.benchmarks." + program + ".PlainCount", settings);
            console.printLine(
                    "%n### %s: %d methods in %d classes, %d thread hops%n",
                    engine, path.methods().size(), path.methodsByClass().size(), path.hops());
            console.printLine("Threads: %s%n", String.join(" -> ", path.threads()));
            path.methodsByClass()
                    .forEach((name, methods) ->
                            console.printLine("%4d %s: %s", methods.size(), name, String.join(" ", methods)));
        }
    }
}
