package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Repartitioned;
import io.streamwright.log.LogRecord;
import io.streamwright.log.TransactionalWriter;
import io.streamwright.log.WriterOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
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
                var shuffle = new TopicPartition("app-shuffle-repartition", 0);
                failed.begin();
                failed.append(shuffle, 0, null, new byte[300_000], LogRecord.NO_HEADERS); // fills a batch
                failed.append(shuffle, 0, null, new byte[300_000], LogRecord.NO_HEADERS);
                await().atMost(AppHarness.LONG)
                        .until(() -> harness.log()
                                        .topics()
                                        .endOffsets(Set.of(shuffle))
                                        .get(shuffle)
                                > 0);

                harness.write("in", "k", "v");

                assertThat(app.awaitCaughtUp(Duration.ofSeconds(1))).isFalse();
                failed.abort().join();
                assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
                assertThat(harness.read("out")).containsExactly("k=v@0");
            }
        }
    }
}
