package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.StreamsBuilder;
import io.streamwright.errors.MisconfiguredInternalTopicException;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.simulated.Partition;
import io.streamwright.log.simulated.Partition.Availability;
import java.nio.file.Path;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StartTopicsTest {
    @Test
    void changelogHasOtherPartitionsWhileTheOffsetsAreUnavailable_startStillNamesTheTopic(@TempDir Path directory) {
        var builder = new StreamsBuilder();
        builder.stream("in").groupByKey().count(Materialized.as("counts"));
        try (var app = new SimulatedApp(builder.build(), new Properties(), directory, 1)) {
            app.addInstance();
            app.createTopic("in", 2);
            app.createTopic("app-counts-changelog", 1);
            Partition offsets = app.cluster().offsetsPartition();
            offsets.become(Availability.NO_LEADER);
            app.at(300, () -> offsets.become(Availability.AVAILABLE));

            assertThatThrownBy(() -> app.deploy(app.blueprint()))
                    .isInstanceOf(MisconfiguredInternalTopicException.class)
                    .hasMessageContaining("app-counts-changelog");
        }
    }
}
