package io.streamwright.released;

import static io.streamwright.released.ReleasedTopology.STRING;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.kstream.Consumed;
import io.streamwright.replay.DeadLetterQueue;
import io.streamwright.runtime.StreamsApp;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that this build replays the dead letters of a released build. That build skipped three of four orders, and
 * then replayed Bob's.
 */
class ReleasedDeadLettersTest {
    private Map<String, Object> settings;
    private DeadLetterQueue queue;

    @BeforeEach
    void openArchive(@TempDir Path directory) throws IOException {
        Release.unzip("state-d1334c59-dead-letters.zip", directory);
        String address = "embedded:" + directory.resolve("dead-letters");
        settings = Map.of(
                "application.id", "released-dead-letters",
                "bootstrap.servers", address,
                "errors.dead.letter.queue.topic.name", "dead");
        queue = DeadLetterQueue.of(settings);
    }

    @Test
    void deadLetters_areListedWithSourceErrorAndStatus() {
        List<String> listed = new ArrayList<>();

        queue.forEach(deadLetter -> listed.add(String.join(
                " ",
                deadLetter.status().name(),
                new String(deadLetter.record().key(), UTF_8),
                deadLetter.source().orElseThrow() + "@" + deadLetter.sourceOffset(),
                deadLetter.operator(),
                deadLetter.error())));

        assertThat(listed)
                .containsExactly(
                        "WAITING ann orders-0@0 price java.lang.IllegalStateException: no price for tea",
                        "REPLAYED bob orders-0@1 price java.lang.IllegalStateException: no price for rice",
                        "WAITING dan orders-0@3 price java.lang.IllegalStateException: no price for salt");
    }

    @Test
    void repeatedReplay_eachRecordReachesTheApplicationOnce() throws InterruptedException {
        assertThat(queue.replay(any -> true)).isEqualTo(2);
        assertThat(queue.replay(any -> true)).isZero();

        List<String> orders = new ArrayList<>();
        var builder = new StreamsBuilder();
        builder.stream("orders", Consumed.with(STRING, STRING))
                .process(() -> record -> orders.add(record.key() + "=" + record.value() + "@" + record.timestamp()));
        try (var app = new StreamsApp(builder.build(), new StreamsConfig(settings))) {
            app.start();
            assertThat(app.awaitCaughtUp(Duration.ofMinutes(1))).isTrue();
        }
        assertThat(orders).containsExactlyInAnyOrder("bob=rice@2", "ann=tea@1", "dan=salt@4");
    }
}
