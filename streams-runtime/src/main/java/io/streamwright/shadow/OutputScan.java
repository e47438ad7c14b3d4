package io.streamwright.shadow;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterators;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.PeekingIterator;
import io.streamwright.change.shadow.ShadowRecord;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.log.client.EngineLog;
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
 * @param wholeOutputs those whose records from before the shadow's beginning are compared too
 * @param dueBelow the ends of both topics before the wait for both sides
 * @param recentBelow their ends after it
 * @param mayRepeat whether the original was restored or reset
 */
record OutputScan(
        EngineLog log,
        ShadowTopics names,
        ShadowRecord.Beginning beginning,
        Set<String> wholeOutputs,
        Map<TopicPartition, Long> dueBelow,
        Map<TopicPartition, Long> recentBelow,
        BiFunction<String, LogRecord, byte[]> values,
        boolean mayRepeat) {
    private static final int MAX_BUFFERED_RECORDS = 100_000;
    private static final int EXAMPLES_PER_FINDING = 5;

    /**
     * Caches and repartition topics can give a changing key different values for one timestamp. So changing keys differ only if that has happened this
     * often, and none of them has had equal values for a timestamp during the wait.
     */
    private static final int MIN_CONFLICTS = 10;

    ComparedOutput compare(String output, boolean hasEvents, Consumer<String> progress) {
        try (var prints = new FingerprintSort(MAX_BUFFERED_RECORDS)) {
            for (TopicPartition partition : recentBelow.keySet()) {
                if (names.declaredName(partition.topic()).equals(output)) {
                    read(partition, hasEvents, prints);
                }
            }
            return count(output, Iterators.peekingIterator(prints.sorted()), progress);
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
            boolean isWhole = isCopy || wholeOutputs.contains(partition.topic());
            return isWhole || offset >= beginning.expectedFrom(partition) ? Age.DUE : Age.EARLY;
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

    private ComparedOutput count(String output, PeekingIterator<Fingerprint> sorted, Consumer<String> progress) {
        var byValues = new Findings();
        var byTimestamps = new Findings();
        long conflicts = 0;
        long repeats = 0;
        boolean anyInStep = false;
        while (sorted.hasNext()) {
            var key = new KeyComparison(sorted, mayRepeat);
            Map<Finding, Long> findings = key.findings();
            long ofKey = findings.isEmpty() ? 0 : key.conflicts();
            byValues.add(key, findings);
            byTimestamps.add(key, ofKey > 0 ? Map.of(Finding.DIFFERS, 1L) : findings);
            conflicts += ofKey;
            repeats += key.repeats();
            anyInStep = anyInStep || key.changesInStep();
        }
        if (repeats > 0) {
            progress.accept("left out " + repeats + " events of " + output
                    + " that the original has repeated after a restore or reset");
        }
        Findings found = conflicts >= MIN_CONFLICTS && !anyInStep ? byTimestamps : byValues;
        return new ComparedOutput(
                output,
                found.counts,
                found.examples.entries().stream()
                        .map(example -> exampleOf(output, example.getKey(), example.getValue()))
                        .toList());
    }

    private Example exampleOf(String output, Finding finding, KeyComparison key) {
        return new Example(
                finding,
                key.lastOfOriginal().flatMap(print -> fetch(output, print.place())),
                key.lastOfShadow().flatMap(print -> fetch(names.copyOf(output), print.place())));
    }

    private Optional<LogRecord> fetch(String topic, Fingerprint.Place place) {
        List<LogRecord> found = new ArrayList<>();
        scan(new TopicPartition(topic, place.partition()), place.offset(), place.offset() + 1, found::add);
        return found.stream().findFirst();
    }

    private static final class Findings {
        final Map<Finding, Long> counts = new EnumMap<>(Finding.class);
        final ListMultimap<Finding, KeyComparison> examples =
                MultimapBuilder.enumKeys(Finding.class).arrayListValues().build();

        void add(KeyComparison key, Map<Finding, Long> findings) {
            findings.forEach((finding, count) -> {
                counts.merge(finding, count, Long::sum);
                if (finding != Finding.AGREES && examples.get(finding).size() < EXAMPLES_PER_FINDING) {
                    examples.put(finding, key);
                }
            });
        }
    }
}
