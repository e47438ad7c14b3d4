package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Materialized;
import io.streamwright.query.RangeQuery;
import io.streamwright.query.StateQueryRequest;
import io.streamwright.state.Stores;
import io.streamwright.store.TaskStores;
import io.streamwright.testing.Warnings;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class QueryIteratorTest {
    @TempDir(factory = InMemoryTempDir.class)
    Path directory;

    @Test
    void leakedIteratorOfARangeQuery_namesTheCallerThatOpenedIt() throws InterruptedException {
        StreamsBuilder builder = new StreamsBuilder();
        builder.table("in", Materialized.as(Stores.inMemoryKeyValueStore("rows")));
        try (AppHarness harness = new AppHarness(directory);
                StreamsApp app = harness.app(builder.build(), harness.settings())) {
            harness.createTopic("in", 1);
            app.start();
            assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
            var _ = app.query(StateQueryRequest.inStore("rows").withQuery(RangeQuery.withNoBounds()))
                    .getOnlyPartitionResult()
                    .getResult();

            assertThat(Warnings.of(TaskStores.class, app::close))
                    .singleElement()
                    .asString()
                    .contains(QueryIteratorTest.class.getName());
        }
    }
}
