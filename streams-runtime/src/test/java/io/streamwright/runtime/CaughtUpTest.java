package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.reflect.Reflection;
import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Repartitioned;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.GroupCommitSupport;
import io.streamwright.log.client.LogProvider;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.simulated.Proxies;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application is caught up only when the results of all its input are written. */
final class CaughtUpTest {
    @Test
    void recordsWaitBehindAnOpenTransactionInARepartitionTopic_isNotCaughtUp(@TempDir Path directory) throws Exception {
        var builder = new StreamsBuilder();
        builder.stream("in").repartition(Repartitioned.as("shuffle")).to("out");
        try (var harness = new AppHarness(directory)) {
            harness.createTopic("in", 1);
            harness.createTopic("out", 1);
            try (StreamsApp app = harness.app(builder.build(), harness.settings());
                    TransactionalWriter failed =
                            harness.log().openWriter(new WriterOptions("failed", AppHarness.LONG, AppHarness.LONG))) {
                app.start();
                assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
                failed.begin();
                var shuffle = new TopicPartition("app-shuffle-repartition", 0);
                failed.append(shuffle, 0, null, new byte[1], LogRecord.NO_HEADERS);
                failed.flush().join();
                await().atMost(AppHarness.LONG).until(() -> hasRecord(harness.log(), shuffle));

                harness.write("in", "k", "v");

                assertThat(app.awaitCaughtUp(Duration.ofSeconds(1))).isFalse();
                failed.abort().join();
                assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
                assertThat(harness.read("out")).containsExactly("k=v@0");
            }
        }
    }

    @Test
    void resultsWaitBehindATransactionThatACommitterAbandoned_isNotCaughtUp(@TempDir Path directory) throws Exception {
        var builder = new StreamsBuilder();
        builder.stream("in").to("out");
        var logs = new AbandoningLog();
        try (var harness = new AppHarness(directory)) {
            harness.createTopic("in", 1);
            harness.createTopic("out", 1);
            harness.write("in", "k", "v");
            try (var app = new StreamsApp(builder.build(), harness.settings("transaction.timeout.ms", "60000"), logs)) {
                app.start();
                await().atMost(AppHarness.LONG).until(() -> app.progress().transactions() > 0);

                assertThat(harness.read("out"))
                        .as("behind the open transaction")
                        .isEmpty();
                assertThat(app.awaitCaughtUp(Duration.ofSeconds(1))).isFalse();
                logs.mayReopen = true;
                assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
                assertThat(harness.read("out")).containsExactly("k=v@0");
            }
        }
    }

    private static boolean hasRecord(EngineLog log, TopicPartition partition) {
        return log.topics().endOffsets(Set.of(partition)).get(partition) > 0;
    }

    /** Fails the first transaction with offsets and, like Kafka, leaves it open until its id is opened again. */
    private static final class AbandoningLog implements LogProvider {
        private final AtomicReference<String> abandonedId = new AtomicReference<>();
        private volatile boolean mayReopen;

        @Override
        public EngineLog open(String address, Map<String, ?> config) {
            EngineLog log = LogProviders.installed().open(address, config);
            return GroupCommitLog.withWriters(log, true, (support, options) -> openWriter(log, support, options));
        }

        private GroupCommitSupport.Writer openWriter(EngineLog log, GroupCommitSupport support, WriterOptions options) {
            String id = options.transactionalId();
            if (id.equals(abandonedId.get()) && !mayReopen) {
                throw new TimeoutException("the coordinator is not available");
            }
            TransactionalWriter writer = support.openSharedWriter(options);
            return Reflection.newProxy(GroupCommitSupport.Writer.class, (proxy, method, args) -> {
                if (method.getName().equals("commitIf")) {
                    return Proxies.byDefault(proxy, method, args);
                }
                if (method.getName().equals("addOffsets") && abandonedId.compareAndSet(null, id)) {
                    await().atMost(AppHarness.LONG).until(() -> hasRecord(log, new TopicPartition("out", 0)));
                    throw new ProducerFencedException("the producer is unusable");
                }
                boolean staysOpen = method.getName().equals("close") && id.equals(abandonedId.get()) && !mayReopen;
                return staysOpen ? null : GroupCommitLog.call(writer, method, args);
            });
        }
    }
}
