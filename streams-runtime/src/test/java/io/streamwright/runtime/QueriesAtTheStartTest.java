package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.client.LogProviders;
import io.streamwright.query.FailureReason;
import io.streamwright.query.KeyQuery;
import io.streamwright.query.Position;
import io.streamwright.query.PositionBound;
import io.streamwright.query.StateQueryRequest;
import io.streamwright.testing.Fault;
import io.streamwright.testing.FaultyLog;
import io.streamwright.testing.KafkaNames;
import io.streamwright.testing.LogCall;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A program for Kafka Streams repeats a query while a partition is absent or behind the bound, and not if it is inactive. */
@KafkaNames.Replacement
final class QueriesAtTheStartTest {
    private static final StateQueryRequest<Long> REQUEST =
            StateQueryRequest.inStore("counts").withQuery(KeyQuery.<String, Long>withKey("apple"));

    private final FaultyLog faults = FaultyLog.over(LogProviders.installed());

    @Test
    void taskIsOpening_itsPartitionIsNotPresent(@TempDir Path directory) throws Exception {
        try (AppHarness harness = withInput(directory)) {
            whileHeldAt(harness, LogCall.OPEN_WRITER, app -> {
                assertThat(app.query(REQUEST).getPartitionResults()).isEmpty();
                assertThat(failure(app, REQUEST.withPartitions(Set.of(0)))).isEqualTo(FailureReason.NOT_PRESENT);
            });
        }
    }

    @Test
    void storeIsRestoring_isNotUpToABound(@TempDir Path directory) throws Exception {
        try (AppHarness harness = withInput(directory)) {
            harness.runToEnd(counting());
            new StreamsApp(counting(), harness.settings(), faults).cleanUp();
            var bound = PositionBound.at(Position.emptyPosition().withComponent("in", 0, 0));

            whileHeldAt(harness, LogCall.RESTORE, app -> {
                assertThat(failure(app, REQUEST.withPositionBound(bound))).isEqualTo(FailureReason.NOT_UP_TO_BOUND);
                assertThat(failure(app, REQUEST.withPositionBound(bound).requireActive()))
                        .isEqualTo(FailureReason.NOT_ACTIVE);
                assertThat(failure(app, REQUEST)).isEqualTo(FailureReason.NOT_ACTIVE);
            });
        }
    }

    private AppHarness withInput(Path directory) {
        var harness = new AppHarness(directory, faults);
        harness.createTopic("in", 1);
        harness.write("in", "apple", "x");
        return harness;
    }

    private void whileHeldAt(AppHarness harness, LogCall call, Consumer<StreamsApp> queries) throws Exception {
        Fault held = faults.at(call).always().hold();
        try (var app = new StreamsApp(counting(), harness.settings(), faults)) {
            try {
                app.start();
                held.awaitFired(1, AppHarness.LONG);
                queries.accept(app);
            } finally {
                held.disarm();
                held.release();
            }
        }
    }

    private static FailureReason failure(StreamsApp app, StateQueryRequest<Long> request) {
        return app.query(request).getPartitionResults().get(0).getFailureReason();
    }

    private static Topology counting() {
        var builder = new StreamsBuilder();
        builder.stream("in").groupByKey().count(Materialized.as("counts"));
        return builder.build();
    }
}
