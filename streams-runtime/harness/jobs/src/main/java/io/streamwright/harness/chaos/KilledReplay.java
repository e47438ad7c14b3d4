package io.streamwright.harness.chaos;

import static com.google.common.base.Preconditions.checkState;
import static java.util.Objects.requireNonNull;

import io.streamwright.StreamsConfig;
import io.streamwright.change.replay.ReplayTopic;
import io.streamwright.cli.Streamwright;
import io.streamwright.examples.Console;
import io.streamwright.examples.ledger.LedgerJob;
import io.streamwright.log.LogClient;
import io.streamwright.log.LogTopics;
import io.streamwright.log.Logs;
import io.streamwright.replay.DeadLetterQueue;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;

/** Replays the failed payments with the command line, whose first process is killed as soon as it has written. */
record KilledReplay(Console console, String address, Path directory) {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /** Returns whether payments had failed, and all of them have been replayed. */
    boolean run() throws IOException, InterruptedException {
        DeadLetterQueue queue = DeadLetterQueue.of(Map.of(
                StreamsConfig.APPLICATION_ID_CONFIG,
                LedgerJob.APPLICATION_ID,
                StreamsConfig.BOOTSTRAP_SERVERS_CONFIG,
                address,
                StreamsConfig.ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME_CONFIG,
                LedgerJob.FAILED_TOPIC));
        long failed = queue.countReplayable(any -> true);
        try (LogClient log = Logs.open(address, Map.of());
                LedgerProcess first = start()) {
            long before = written(log.topics());
            while (written(log.topics()) == before) {
                checkState(
                        first.isAlive() && first.ageSeconds() < TIMEOUT.toSeconds(),
                        "the replay wrote nothing: %s",
                        first.lastOutput());
                TimeUnit.MILLISECONDS.sleep(1);
            }
            first.kill();
        }
        console.printLine(
                "killed the replay of %,d failed payments, with %,d left", failed, queue.countReplayable(any -> true));
        try (LedgerProcess second = start()) {
            int exitCode = second.awaitEnd(TIMEOUT);
            long left = queue.countReplayable(any -> true);
            console.printLine("the next replay ended with exit code %d, and %,d left", exitCode, left);
            return failed > 0 && exitCode == 0 && left == 0;
        }
    }

    /** Returns the end offset of the topic of replays, which includes uncommitted records. */
    private static long written(LogTopics topics) {
        TopicPartition replays = new ReplayTopic(LedgerJob.APPLICATION_ID).partition();
        return topics.names().contains(replays.topic())
                ? requireNonNull(topics.endOffsets(Set.of(replays)).get(replays))
                : 0;
    }

    private LedgerProcess start() throws IOException {
        return LedgerProcess.start(
                console.home(),
                LedgerBuild.current(Map.of()),
                List.of(
                        Streamwright.class.getName(),
                        "dead-letters",
                        "replay",
                        "-b",
                        address,
                        "--application-id=" + LedgerJob.APPLICATION_ID,
                        "--topic=" + LedgerJob.FAILED_TOPIC),
                Optional.empty(),
                directory,
                "replay");
    }
}
