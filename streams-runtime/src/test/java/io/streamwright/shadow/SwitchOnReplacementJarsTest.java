package io.streamwright.shadow;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.testing.KafkaNames;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** JUnit neither prepares nor closes the copy of this class that runs a test, so each test has a fixture of its own. */
@Tag("slow")
@KafkaNames.Replacement
final class SwitchOnReplacementJarsTest {
    @Test
    void bothSkipAFinalResultAndOnlyOneStillHasItsInput_needsNoQuestion(@TempDir Path directory) {
        SwitchFixture sides = new SwitchFixture() {};
        sides.directory = directory;
        Consumer<StreamsBuilder> code = builder -> sides.failing(builder.<String, Long>stream("in")
                        .groupByKey()
                        .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofSeconds(10)))
                        .reduce(Long::sum)
                        .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
                        .toStream((window, sum) -> window.key()))
                .to("out");
        sides.startOriginal(code, SwitchFixture.BAD);
        try {
            sides.startShadow(code);
            sides.original.stop(false);
            sides.original.deploy(sides.original.blueprint());
            sides.writeAt(30, 1);

            sides.run(sides.tool());

            assertThat(sides.original.committedRecords("dead")).hasSize(1);
        } finally {
            sides.close();
        }
    }
}
