package io.streamwright.shadow;

import com.google.common.collect.Iterators;
import com.google.common.collect.Maps;
import com.google.common.collect.PeekingIterator;
import io.streamwright.change.input.RetainedInput;
import io.streamwright.change.shadow.ShadowRecord;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.shadow.Fingerprint.Age;
import io.streamwright.shadow.Fingerprint.Place;
import io.streamwright.task.input.RecordBytes;
import io.streamwright.topology.ShadowTopics;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;

/**
 * Gives each key of an output the value that it has in the shadow, while neither side writes. It can be repeated after an interruption.
 *
 * <p>One sort on disk brings the records of each key together. A second one orders the records to write by their place, so that one more
 * scan fetches them. Confined to one thread.
 */
final class TableCorrection {
    private static final int MAX_BUFFERED_RECORDS = 100_000;
    private static final int MAX_TRANSACTION_BYTES = 1 << 20;

    private final Party shadow;
    private final ShadowRecord.Beginning beginning;
    private final String output;
    private final String copy;
    private final List<Consumer<TransactionalWriter>> batch = new ArrayList<>();

    /** A key with a record from these offsets on has the successor's row. */
    private Map<TopicPartition, Long> liveFrom = Map.of();

    private long batchBytes;
    private long changed;
    private long surplus;
    private long undecided;
    private long moved;

    TableCorrection(Party shadow, ShadowRecord.Beginning beginning, String output) {
        this.shadow = shadow;
        this.beginning = beginning;
        this.output = output;
        this.copy = new ShadowTopics(shadow.id()).copyOf(output);
    }

    /** Compares the two topics, and writes nothing. Call either this or {@link #run}, once. */
    Differences count() {
        return compare(shadow.settledEnds(Set.of(output, copy)), _ -> {});
    }

    /** Like {@link #count} while the successor writes. It leaves out the keys that were written since the cut. */
    Differences countUnchangedSince(Map<TopicPartition, Long> cutEnds) {
        liveFrom = cutEnds;
        return count();
    }

    /** Returns whether each key now has the row of the shadow alone. */
    boolean run(Consumer<String> progress) {
        Map<TopicPartition, Long> ends = shadow.settledEnds(Set.of(output, copy));
        try (var byPlace = new FingerprintSort(MAX_BUFFERED_RECORDS)) {
            if (compare(ends, byPlace::add).surplus > 0) {
                progress.accept("deleting " + surplus + " keys of " + output + ", which the shadow lacks");
            }
            for (PeekingIterator<Fingerprint> wanted = Iterators.peekingIterator(byPlace.sorted());
                    wanted.hasNext(); ) {
                writeNextPartition(wanted, ends);
            }
            flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        progress.accept("corrected " + (changed + surplus) + " rows of " + output);
        if (undecided > 0) {
            progress.accept(
                    undecided + " rows of " + output
                            + " stay as the original has written them. The shadow has not changed them since its savepoint, and their values of that time may be compacted or deleted");
        }
        if (moved > 0) {
            progress.accept(moved + " keys of " + output
                    + " keep an older row in another partition, with which a consumer may end");
        }
        return undecided + moved == 0;
    }

    private Differences compare(Map<TopicPartition, Long> ends, Consumer<Fingerprint> writes) {
        try (var byKey = new FingerprintSort(MAX_BUFFERED_RECORDS)) {
            ends.forEach((partition, end) -> read(partition, end, byKey));
            boolean knowsFirstRows = !beginning.skipsInput() || hasAllRecords();
            for (PeekingIterator<Fingerprint> keys = Iterators.peekingIterator(byKey.sorted()); keys.hasNext(); ) {
                decideNext(keys, knowsFirstRows, writes);
            }
            return new Differences(changed, surplus, undecided, moved);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean hasAllRecords() {
        return RetainedInput.from(
                        shadow.application.log(), Maps.toMap(shadow.application.partitionsOf(Set.of(output)), _ -> 0L))
                .stream()
                .allMatch(partition -> partition.startOffset() == 0 && !partition.mayBeCompacted());
    }

    private void read(TopicPartition partition, long end, FingerprintSort prints) {
        boolean isCopy = partition.topic().equals(copy);
        CommittedScan.scan(
                shadow.application.log(),
                partition,
                isCopy ? beginning.endOffsets().getOrDefault(partition, 0L) : 0,
                end,
                record -> {
                    if (record.key() != null) {
                        Age age = isCopy || record.offset() >= beginning.expectedFrom(partition) ? Age.DUE : Age.EARLY;
                        prints.add(Fingerprint.of(
                                record.key(),
                                record.value(),
                                false,
                                new Place(isCopy, age, partition.partition(), record.offset(), record.timestamp())));
                    }
                    return true;
                });
    }

    /** A key that the shadow has not written has the value that the original had given it before the shadow's beginning. */
    private void decideNext(PeekingIterator<Fingerprint> keys, boolean knowsFirstRows, Consumer<Fingerprint> writes) {
        Map<Integer, Fingerprint> present = new HashMap<>();
        Map<Integer, Fingerprint> early = new HashMap<>();
        Map<Integer, Fingerprint> copied = new HashMap<>();
        for (Fingerprint first = keys.peek(); keys.hasNext() && keys.peek().hasIdOf(first); ) {
            Fingerprint print = keys.next();
            (print.place().isCopy() ? copied : present).put(print.place().partition(), print);
            if (print.place().age() == Age.EARLY) {
                early.put(print.place().partition(), print);
            }
        }
        if (hasLiveRecord(output, present) || hasLiveRecord(copy, copied)) {
            return;
        }
        Map<Integer, Fingerprint> wanted = copied.isEmpty() ? early : copied;
        if (wanted.isEmpty() && !knowsFirstRows) {
            undecided++;
            return;
        }
        // Readers that go by timestamps must not take a correction for an old update.
        long latestMs = present.values().stream()
                .mapToLong(print -> print.place().timestamp())
                .reduce(0, Math::max);
        boolean isDeleted = wanted.values().stream().allMatch(print -> print.value() == Fingerprint.ABSENT);
        // A tombstone in the former partition could be read last too.
        if (!isDeleted
                && Maps.filterKeys(present, partition -> !wanted.containsKey(partition)).values().stream()
                        .anyMatch(print -> print.value() != Fingerprint.ABSENT)) {
            moved++;
        }
        (isDeleted ? present : wanted).forEach((partition, source) -> {
            long value = isDeleted ? Fingerprint.ABSENT : source.value();
            Fingerprint now = present.get(partition);
            if (value != (now == null ? Fingerprint.ABSENT : now.value())) {
                Place from = source.place();
                if (value == Fingerprint.ABSENT) {
                    surplus++;
                } else {
                    changed++;
                }
                writes.accept(new Fingerprint(
                        from.isCopy() ? 1 : 0,
                        partition,
                        value,
                        false,
                        new Place(
                                from.isCopy(),
                                from.age(),
                                partition,
                                from.offset(),
                                Math.max(latestMs, from.timestamp()))));
            }
        });
    }

    private boolean hasLiveRecord(String topic, Map<Integer, Fingerprint> latest) {
        return latest.values().stream()
                .map(Fingerprint::place)
                .anyMatch(place -> place.offset()
                        >= liveFrom.getOrDefault(new TopicPartition(topic, place.partition()), Long.MAX_VALUE));
    }

    private void writeNextPartition(PeekingIterator<Fingerprint> wanted, Map<TopicPartition, Long> ends) {
        Fingerprint first = wanted.peek();
        var source = new TopicPartition(
                first.place().isCopy() ? copy : output, first.place().partition());
        BooleanSupplier hasMore = () -> wanted.hasNext() && wanted.peek().hasIdOf(first);
        CommittedScan.scan(
                shadow.application.log(),
                source,
                first.place().offset(),
                Objects.requireNonNull(ends.get(source)),
                record -> {
                    if (record.offset() == wanted.peek().place().offset()) {
                        write(record, wanted.next());
                    }
                    return hasMore.getAsBoolean();
                });
        if (hasMore.getAsBoolean()) {
            throw new SwitchException("offset " + wanted.peek().place().offset() + " of " + source
                    + " was removed during the correction");
        }
    }

    private void write(LogRecord source, Fingerprint row) {
        byte[] value = row.value() == Fingerprint.ABSENT ? null : source.value();
        batch.add(writer -> writer.append(
                new TopicPartition(output, row.place().partition()),
                row.place().timestamp(),
                source.key(),
                value,
                source.headers()));
        batchBytes += RecordBytes.of(source.key(), source.value(), source.headers());
        if (batchBytes >= MAX_TRANSACTION_BYTES) {
            flush();
        }
    }

    private void flush() {
        if (!batch.isEmpty()) {
            shadow.instances.commit(writer -> batch.forEach(row -> row.accept(writer)));
        }

        batch.clear();
        batchBytes = 0;
    }

    /** The rows in which an output differs from the shadow's table. */
    record Differences(long changed, long surplus, long undecided, long moved) {
        boolean exist() {
            return changed + surplus + undecided > 0;
        }

        @Override
        public String toString() {
            return changed + " keys to update and " + surplus + " keys to delete"
                    + (undecided == 0 ? "" : ", beside " + undecided + " that only the original has written")
                    + (moved == 0
                            ? ""
                            : " (" + moved + " keys have a row in another partition, which no correction removes)");
        }
    }
}
