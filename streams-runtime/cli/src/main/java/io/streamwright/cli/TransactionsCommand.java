package io.streamwright.cli;

import io.streamwright.cli.launch.StandardStreams;
import io.streamwright.cli.launch.UsageException;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.TransactionListing;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prints the state of the transaction coordinator. */
@Command(name = "transactions", header = "Lists transactional ids and their open transactions.")
final class TransactionsCommand implements Runnable {
    private final StandardStreams streams;

    @Mixin
    LogOptions options = new LogOptions();

    @Option(names = "--open", description = "List only open transactions, which hold up readers.")
    boolean openOnly;

    @Option(
            names = "--repair",
            paramLabel = "TOPIC",
            description = "Write the end markers that brokers have skipped in a topic. Needs ALTER on the cluster.")
    Optional<String> repaired = Optional.empty();

    @Option(
            names = "--commit",
            paramLabel = "PARTITION=OFFSET",
            description =
                    "With --repair, commit the transaction that is open from this offset on. This cannot be undone.")
    Map<Integer, Long> committed = new TreeMap<>();

    @Option(
            names = "--abort",
            paramLabel = "PARTITION=OFFSET",
            description =
                    "With --repair, abort the transaction that is open from this offset on. This cannot be undone.")
    Map<Integer, Long> aborted = new TreeMap<>();

    @Option(
            names = "--abort-unknown",
            description =
                    "With --repair, also abort transactions whose outcome is forgotten. If they were committed, their records are lost.")
    boolean abortsUnknown;

    TransactionsCommand(StandardStreams streams) {
        this.streams = streams;
    }

    @Override
    public void run() {
        if (repaired.isEmpty() && (abortsUnknown || !committed.isEmpty() || !aborted.isEmpty())) {
            throw new UsageException("--commit, --abort and --abort-unknown need --repair");
        }
        if (!Collections.disjoint(committed.entrySet(), aborted.entrySet())) {
            throw new UsageException("--commit and --abort name the same transaction");
        }
        repaired.ifPresentOrElse(this::repair, this::list);
    }

    private void repair(String topic) {
        try (EngineLog log = options.open()) {
            if (log.topics().describe(topic).isEmpty()) {
                throw new UsageException("topic " + topic + " does not exist");
            }
            committed.forEach((number, offset) -> end(log, new TopicPartition(topic, number), offset, true));
            aborted.forEach((number, offset) -> end(log, new TopicPartition(topic, number), offset, false));
            if (!log.topics().repairMarkers(topic, abortsUnknown, streams.out()::println)) {
                throw new UsageException("transactions with an unknown outcome stay open in " + topic
                        + ". They may still be running. Run this again when all brokers are in sync, with DESCRIBE on all"
                        + " transactional ids. If they remain, see docs/operate/kafka.md#skipped-markers");
            }
            streams.out()
                    .println(
                            "topic " + topic
                                    + " lacks no marker of a complete transaction. If its readers keep waiting, run this again");
        }
    }

    private void end(EngineLog log, TopicPartition partition, long firstOffset, boolean commits) {
        try {
            streams.out().println(log.topics().endTransaction(partition, firstOffset, commits));
        } catch (IllegalArgumentException refused) {
            throw new UsageException(String.valueOf(refused.getMessage()));
        }
    }

    private void list() {
        try (EngineLog log = options.open()) {
            Table table = new Table(
                    "TRANSACTIONAL-ID", "PRODUCER", "EPOCH", "STATE", "TIMEOUT-MS", "OPEN-SINCE", "PARTITIONS");
            for (TransactionListing listing : log.topics().transactions()) {
                OptionalLong startMs = listing.startTimeMs();
                if (startMs.isPresent() || !openOnly) {
                    table.add(
                            listing.transactionalId(),
                            listing.producerId(),
                            listing.producerEpoch(),
                            listing.state(),
                            listing.timeoutMs(),
                            startMs.isPresent() ? Instant.ofEpochMilli(startMs.getAsLong()) : null,
                            listing.partitions().stream()
                                    .map(TopicPartition::toString)
                                    .sorted()
                                    .collect(Collectors.joining(",")));
                }
            }
            table.print(streams.out());
        }
    }
}
