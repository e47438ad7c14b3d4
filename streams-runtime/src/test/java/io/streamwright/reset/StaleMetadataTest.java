package io.streamwright.reset;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.StreamsBuilder;
import io.streamwright.change.command.ApplicationLog;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.LogClient;
import io.streamwright.log.LogTopics;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.runtime.AppHarness;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A command asks a broker that has not learned of a changelog yet. */
final class StaleMetadataTest {
    private static final String CHANGELOG = "app-counts-changelog";

    @Test
    void controllerKnowsTheChangelog_resetRefuses(@TempDir Path directory) throws InterruptedException {
        try (var harness = new AppHarness(directory)) {
            var builder = new StreamsBuilder();
            builder.stream("in").groupByKey().count(Materialized.as("counts"));
            harness.createTopic("in", 1);
            harness.write("in", "a", "1");
            harness.runToEnd(builder.build(), "dsl.store.suppliers.class", AppHarness.IN_MEMORY);
            LogClient stale =
                    Proxies.mapping(LogClient.class, harness.log(), "topics", StaleMetadataTest::withoutChangelog);
            ApplicationReset reset = ApplicationReset.of(harness.settings()).readingAllInputs(StartingPoint.earliest());

            // It would keep the counts, and let the input be read again.
            assertThatThrownBy(() -> reset.run(new ApplicationLog("app", stale)))
                    .hasMessageContaining("nothing was changed")
                    .hasMessageContaining("topic " + CHANGELOG + " exists");
        }
    }

    private static LogTopics withoutChangelog(LogTopics topics) {
        return Proxies.around(LogTopics.class, topics, (method, _, call) -> switch (method) {
            case "areMadeByOthers" -> true;
            case "names" -> Sets.difference((Set<?>) call.get(), Set.of(CHANGELOG));
            case "partitionCounts" -> Maps.filterKeys((Map<?, ?>) call.get(), topic -> !topic.equals(CHANGELOG));
            default -> call.get();
        });
    }
}
