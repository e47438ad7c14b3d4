package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.change.deploy.DeploymentReport;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.ErrorClassifier;
import io.streamwright.errors.LogAndContinueExceptionHandler;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.testing.QuickShare;
import io.streamwright.testing.SchemaIds;
import io.streamwright.testing.SchemaIds.Style;
import io.streamwright.testing.Warnings;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Serdes with the ids, subjects and exceptions of Confluent's (version 8) meet a registry that is down. */
@Tag("slow")
final class ConfluentOutagesTest {
    private static final Serde<String> TEXT = Serdes.String();

    private final SchemaIds registry = new SchemaIds();
    private AppHarness harness;

    /** Stands for the checked exception with which the registry's client reports an HTTP status. */
    private static final class RestClientException extends Exception {
        private static final long serialVersionUID = 1;

        RestClientException(int status) {
            super("status " + status);
        }
    }

    static Stream<RuntimeException> outages() {
        return QuickShare.of(
                Stream.of(
                        new TimeoutException("unavailable", new RestClientException(503)),
                        new SerializationException("refused", new ConnectException()),
                        new ThrottlingQuotaExceededException("too many requests"),
                        new DisconnectException("bad gateway", new RestClientException(502)),
                        new TimeoutException("no response", new SocketTimeoutException()),
                        new SerializationException("no address", new UnknownHostException())),
                0,
                3);
    }

    @BeforeEach
    void runOnce(@TempDir(factory = InMemoryTempDir.class) Path directory) throws InterruptedException {
        harness = new AppHarness(directory);
        List.of("in", "out").forEach(topic -> harness.createTopic(topic, 1));
        harness.write("in", "ann", "tea", "bob", "jam");
        harness.runToEnd(topology());
    }

    @AfterEach
    void closeLog() {
        harness.close();
    }

    @ParameterizedTest
    @MethodSource("outages")
    void registryIsDownAtTheStart_oneWarningIsLogged(RuntimeException outage) {
        registry.failWith(outage);

        try (StreamsApp app = harness.app(topology(), harness.settings())) {
            assertThat(Warnings.of(DeploymentReport.class, app::start))
                    .singleElement()
                    .asString()
                    .contains("cannot tell");
        }

        assertThat(registry.failedRequests()).isOne();
    }

    @ParameterizedTest
    @MethodSource("outages")
    void registryIsDownDuringProcessing_tasksWaitAndSkipNothing(RuntimeException outage) throws InterruptedException {
        try (StreamsApp app = harness.app(topology(), waitingForTheRegistry())) {
            app.start();
            // The first record needs its schemas registered, and the second only read.
            for (String article : List.of("pie", "nut")) {
                int before = registry.failedRequests();
                registry.failWith(outage);
                harness.write("in", "ann", article);
                await().atMost(AppHarness.LONG).until(() -> registry.failedRequests() > before + 1);
                registry.failWith(null);
                assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
            }
        }

        assertThat(harness.read("out")).endsWith("ann=teapie@0", "ann=teapienut@0");
    }

    /** Has the classes that the manual lists, and handlers that skip every other failure. */
    private Properties waitingForTheRegistry() {
        ErrorClassifier classifier = ErrorClassifier.standard();
        for (Class<? extends Exception> type : List.of(
                RestClientException.class,
                ThrottlingQuotaExceededException.class,
                SocketException.class,
                SocketTimeoutException.class,
                UnknownHostException.class)) {
            classifier = classifier.withCategory(type, ErrorCategory.PRODUCER_RETRIABLE);
        }
        Properties settings = harness.settings(
                "deserialization.exception.handler",
                LogAndContinueExceptionHandler.class.getName(),
                "processing.exception.handler",
                LogAndContinueProcessingExceptionHandler.class.getName());
        settings.put(StreamsConfig.TRANSACTION_ERROR_CLASSIFIER_CONFIG, classifier);
        return settings;
    }

    private Topology topology() {
        var builder = new StreamsBuilder();
        builder.<String, String>stream("in")
                .groupBy(
                        (name, article) -> name,
                        Grouped.with(
                                registry.serde(TEXT, "name", Style.BY_SCHEMA, true),
                                registry.serde(TEXT, "article", Style.BY_SCHEMA, false)))
                .reduce(String::concat, Materialized.as("baskets"))
                .toStream()
                .to("out", Produced.with(TEXT, TEXT));
        return builder.build();
    }
}
