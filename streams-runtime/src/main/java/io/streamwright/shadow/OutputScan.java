package io.streamwright.shadow;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterators;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.PeekingIterator;
import io.streamwright.change.shadow.ShadowRecord;
import io.streamwright.log.LogClient;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.shadow.ComparedOutput.Example;
import io.streamwright.shadow.ComparedOutput.Finding;
import io.streamwright.shadow.Fingerprint.Age;
import io.streamwright.topology.ShadowTopics;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads an output beside its copy.
 *
 * @param dueBelow the ends of both topics before the wait for both sides
 * @param recentBelow their ends after it
 */
record OutputScan(
        LogClient log,
        ShadowTopics names,
        ShadowRecord.Beginning beginning,
        Map<TopicPartition, Long> dueBelow,
        Map<TopicPartition, Long> recentBelow,
        BiFunction<String, LogRecord, byte[]> values) {
    private static final int MAX_BUFFERED_RECORDS = 100_000;
    private static final int EXAMPLES_PER_FINDING = 5;

    ComparedOutput compare(String output, boolean hasEvents) {
        try (var prints = new FingerprintSort(MAX_BUFFERED_RECORDS)) {
            for (TopicPartition partition : recentBelow.keySet()) {
                if (names.declaredName(partition.topic()).equals(output)) {
                    read(partition, hasEvents, prints);
                }
            }
            return count(output, Iterators.peekingIterator(prints.sorted()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void read(TopicPartition partition, boolean hasEvents, FingerprintSort prints) {
        boolean isCopy = names.isCopy(partition.topic());
        String output = names.declaredName(partition.topic());
        Consumer<LogRecord> visitor = record -> prints.add(Fingerprint.of(
                record.key(),
                record.value() == null ? null : values.apply(output, record),
                hasEvents || record.key() == null,
                new Fingerprint.Place(
                        isCopy,
                        ageOf(partition, isCopy, record.offset()),
                        partition.partition(),
                        record.offset(),
                        record.timestamp())));
        long endOffset = requireNonNull(recentBelow.get(partition));
        scan(partition, isCopy ? beginning.endOffsets().getOrDefault(partition, 0L) : 0, endOffset, visitor);
        // These include every record for which compaction has removed one during that scan.
        scan(
                partition,
                endOffset,
                requireNonNull(log.topics().stableOffsets(Set.of(partition)).get(partition)),
                visitor);
    }

    private Age ageOf(TopicPartition partition, boolean isCopy, long offset) {
        if (offset < dueBelow.getOrDefault(partition, 0L)) {
            return isCopy || offset >= beginning.expectedFrom(partition) ? Age.DUE : Age.EARLY;
        }
        return offset < recentBelow.getOrDefault(partition, 0L) ? Age.RECENT : Age.LATE;
    }

    private void scan(TopicPartition partition, long startOffset, long endOffset, Consumer<LogRecord> visitor) {
        CommittedScan.scan(log, partition, startOffset, endOffset, record -> {
            if (record.offset() < endOffset) {
                visitor.accept(record);
            }
            return true;
        });
    }

    private ComparedOutput count(String output, PeekingIterator<Fingerprint> sorted) {
        Map<Finding, Long> counts = new EnumMap<>(Finding.class);
        ListMultimap<Finding, Example> examples =
                MultimapBuilder.enumKeys(Finding.class).arrayListValues().build();
        while (sorted.hasNext()) {
            var key = new KeyComparison(sorted);
            key.findings().forEach((finding, count) -> {
                counts.merge(finding, count, Long::sum);
                if (finding != Finding.AGREES && examples.get(finding).size() < EXAMPLES_PER_FINDING) {
                    examples.put(
                            finding,
                            new Example(
                                    finding,
                                    key.lastOfOriginal().flatMap(print -> fetch(output, print.place())),
                                    key.lastOfShadow().flatMap(print -> fetch(names.copyOf(output), print.place()))));
                }
            });
        }
        return new ComparedOutput(output, counts, List.copyOf(examples.values()));
    }

    private Optional<LogRecord> fetch(String topic, Fingerprint.Place place) {
        List<LogRecord> found = new ArrayList<>();
        scan(new TopicPartition(topic, place.partition()), place.offset(), place.offset() + 1, found::add);
        return found.stream().findFirst();
    }
}
