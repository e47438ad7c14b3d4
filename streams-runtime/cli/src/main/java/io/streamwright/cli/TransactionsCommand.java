package io.streamwright.cli;

import io.streamwright.cli.launch.StandardStreams;
import io.streamwright.log.LogClient;
import io.streamwright.log.TransactionListing;
import java.time.Instant;
import java.util.OptionalLong;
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

    TransactionsCommand(StandardStreams streams) {
        this.streams = streams;
    }

    @Override
    public void run() {
        try (LogClient log = options.open()) {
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
