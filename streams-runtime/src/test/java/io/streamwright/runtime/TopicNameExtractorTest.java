package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Suppressed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TopicNameExtractorTest {
    @TempDir(factory = InMemoryTempDir.class)
    Path directory;

    @Test
    void bufferedResults_showThePositionOfTheirOwnInputRecord() throws InterruptedException {
        List<String> seen = new CopyOnWriteArrayList<>();
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>table("in")
                .suppress(Suppressed.untilTimeLimit(Duration.ofMillis(1), Suppressed.BufferConfig.unbounded()))
                .toStream()
                .to((key, value, context) -> {
                    seen.add(key + " " + context.topic() + "-" + context.partition() + "@" + context.offset() + " "
                            + Arrays.toString(context.sourceRawKey()));
                    return "out";
                });
        try (AppHarness harness = new AppHarness(directory)) {
            harness.createTopic("in", 1);
            harness.write("in", "a", "1", "b", "2", "c", "3");

            harness.runToEnd(builder.build());
        }

        assertThat(seen).containsExactly("a in-0@0 null", "b in-0@1 null");
    }
}
