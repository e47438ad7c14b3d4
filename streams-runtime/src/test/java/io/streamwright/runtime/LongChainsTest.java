package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.kstream.Branched;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Named;
import io.streamwright.state.Stores;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LongChainsTest {
    /** A walk along each of the 2^50 paths would never end. */
    @Test
    void fiftySplitsAndMerges_areBuiltDescribedAndRun(@TempDir Path directory) throws InterruptedException {
        var builder = new StreamsBuilder();
        KStream<String, String> stream = builder.<String, String>stream("in").selectKey((key, value) -> value);
        for (int number = 0; number < 50; number++) {
            String name = "split" + number;
            Map<String, KStream<String, String>> branches = stream.split(Named.as(name))
                    .branch((key, value) -> key.isEmpty(), Branched.as("a"))
                    .defaultBranch(Branched.as("b"));
            stream = branches.get(name + "a").merge(branches.get(name + "b"));
        }
        stream.join(builder.<String, String>table("names"), String::concat).to("out");

        try (var harness = new AppHarness(directory)) {
            harness.createTopic("in", 1);
            harness.createTopic("names", 1);
            harness.createTopic("out", 1);
            Topology topology = builder.build(harness.settings("topology.optimization", "all"));
            harness.write("names", "x", "!");
            harness.runToEnd(topology);
            harness.write("in", "k", "x");
            harness.runToEnd(topology);

            assertThat(topology.describe().subtopologies()).hasSize(2);
            assertThat(harness.read("out")).containsExactly("x=x!@0");
        }
    }

    @Test
    void fortyDiamondsOfMaterializedJoins_areBuiltAndRun(@TempDir Path directory) throws InterruptedException {
        Topology topology = diamonds(true);

        try (var harness = new AppHarness(directory)) {
            harness.createTopic("in", 1);
            harness.createTopic("out", 1);
            harness.write("in", "k", "x");
            harness.runToEnd(topology);

            assertThat(harness.read("out")).containsExactly("k=x@0");
        }
    }

    /** They cannot run, since one lookup follows each of the paths. */
    @Test
    void fortyDiamondsOfJoinsWithoutStores_areBuilt() {
        assertThat(diamonds(false).describe().subtopologies()).hasSize(1);
    }

    private static Topology diamonds(boolean isMaterialized) {
        var builder = new StreamsBuilder();
        KTable<String, String> table = builder.table("in");
        for (int number = 0; number < 40; number++) {
            KTable<String, String> empty = table.filter((key, _) -> key.isEmpty());
            KTable<String, String> others = table.filterNot((key, _) -> key.isEmpty());
            table = isMaterialized
                    ? empty.outerJoin(
                            others, (_, right) -> right, Materialized.as(Stores.inMemoryKeyValueStore("join" + number)))
                    : empty.outerJoin(others, (_, right) -> right);
        }
        table.toStream().to("out");
        return builder.build();
    }
}
