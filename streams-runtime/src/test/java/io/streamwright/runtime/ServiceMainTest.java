package io.streamwright.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import io.streamwright.kstream.Consumed;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TopicWriter;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.process.JavaProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Executors;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A process whose {@code main} method is {@link StreamsApp#runUntilShutdown}. */
@Timeout(120)
@Tag("process")
final class ServiceMainTest {
    @TempDir
    Path home;

    private Process service;

    /** Reads the topic named by the first argument, fails on the value {@code fail}, and exits in the place named last. */
    public static void main(String[] args) {
        EngineLog log = LogProviders.open("memory:service", Map.of());
        log.topics().create(new TopicSpec("in", 1, Map.of()));
        try (var in = TopicWriter.open(log, "in", new StringSerializer(), new StringSerializer(), "test")) {
            in.write("k", args[1]);
        }
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(args[0], Consumed.with(Serdes.String(), Serdes.String())).foreach((key, value) -> {
            exitIf(args[3].equals("processor"));
            if (value.equals("fail")) {
                throw new IllegalStateException(value);
            }
            System.out.println("processed");
        });
        Executors.newSingleThreadExecutor().execute(() -> {}); // keeps the JVM alive, like a web server
        var settings = Map.of("application.id", "service", "bootstrap.servers", "memory:service", "state.dir", args[2]);
        StreamsApp app = new StreamsApp(builder.build(), new StreamsConfig(settings));
        app.setStateListener((state, before) -> {
            System.out.println(state);
            exitIf(args[3].equals(state.name()));
        });
        app.setUncaughtExceptionHandler(failure -> {
            exitIf(args[3].equals("handler"));
            return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
        });
        app.runUntilShutdown();
    }

    @SuppressWarnings("SystemExitOutsideMain") // as users' callbacks do
    private static void exitIf(boolean isHere) {
        if (isHere) {
            System.exit(3);
        }
    }

    @AfterEach
    void kill() {
        service.destroyForcibly();
    }

    @ParameterizedTest
    @CsvSource({"in, fail", "missing, ok"})
    void applicationFails_processExitsWithStatus1(String topic, String value) throws Exception {
        BufferedReader output = start(topic, value, "nowhere");

        assertThat(service.waitFor()).isEqualTo(1);
        assertThat(output.lines()).endsWith("ERROR");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ERROR", "PENDING_ERROR", "handler", "processor"})
    void callbackCallsSystemExit_processExitsWithItsStatus(String place) throws Exception {
        start("in", "fail", place);

        assertThat(service.waitFor()).isEqualTo(3);
    }

    @Test
    void sigterm_closesTheApplication() throws Exception {
        BufferedReader output = start("in", "ok", "nowhere");
        assertThat(output.lines().anyMatch("processed"::equals)).isTrue();

        service.toHandle().destroy(); // unlike Process.destroy, it leaves the output open

        assertThat(output.lines()).endsWith("PENDING_SHUTDOWN", "NOT_RUNNING");
    }

    private BufferedReader start(String topic, String value, String exit) throws IOException {
        service = JavaProcess.prepare(home, ServiceMainTest.class, topic, value, home.toString(), exit)
                .start();
        return service.inputReader(UTF_8);
    }
}
