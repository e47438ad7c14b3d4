package io.streamwright.reset;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.StreamsBuilder;
import io.streamwright.change.command.ApplicationLog;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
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
            EngineLog stale =
                    Proxies.mapping(EngineLog.class, harness.log(), "topics", StaleMetadataTest::withoutChangelog);
            ApplicationReset reset = ApplicationReset.of(harness.settings()).readingAllInputs(StartingPoint.earliest());

            // It would keep the counts, and let the input be read again.
            assertThatThrownBy(() -> reset.run(new ApplicationLog("app", stale)))
                    .hasMessageContaining("nothing was changed")
                    .hasMessageContaining("topic " + CHANGELOG + " exists");
        }
    }

    private static LogAdmin withoutChangelog(LogAdmin topics) {
        return Proxies.around(LogAdmin.class, topics, (method, _, call) -> switch (method) {
            case "areMadeByOthers" -> true;
            case "names" -> Sets.difference((Set<?>) call.get(), Set.of(CHANGELOG));
            case "partitionCounts" -> Maps.filterKeys((Map<?, ?>) call.get(), topic -> !topic.equals(CHANGELOG));
            default -> call.get();
        });
    }
}
