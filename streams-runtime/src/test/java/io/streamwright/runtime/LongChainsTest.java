package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.kstream.Branched;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Named;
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
}
