package io.streamwright.change.replay;

import com.google.common.collect.Maps;
import com.google.common.hash.HashCode;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.log.client.EngineLog;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;

/**
 * Knows which entries of a {@link ReplayTopic} still queue their records. Its heap does not depend on their number, since an uncompacted
 * topic has the longest queue of the past too.
 *
 * <p>Not thread-safe.
 */
public final class ReplayQueue {
    private static final int INPUT_BITS = 20;
    private static final long TAKEN = Long.MAX_VALUE - 1;

    private final ReplayTopic topic;
    private final EngineLog log;
    private final Map<TopicPartition, Input> inputs = new HashMap<>();
    private final List<Input> inputsByNumber = new ArrayList<>();

    /** The offset and input of each record that was queued since the queue was last empty, or {@link #TAKEN}. */
    private DigestTable places = new DigestTable();

    private long size;
    private long position;

    public ReplayQueue(ReplayTopic topic, EngineLog log) {
        this.topic = topic;
        this.log = log;
    }

    /** Returns the offset of the next entry to read. */
    long position() {
        return position;
    }

    /** Reads the entries at least up to an offset. */
    public void readUpTo(long endOffset) {
        CommittedScan.scan(log, topic.partition(), position, endOffset, entry -> {
            Optional<Replay> queued = topic.queuedIn(entry);
            remove(ReplayTopic.idOf(entry));
            queued.ifPresent(replay -> add(replay, entry.offset()));
            position = entry.offset() + 1;
            return true;
        });
        position = Math.max(position, endOffset);
    }

    private void remove(HashCode id) {
        long place = places.get(id).orElse(TAKEN);
        if (place != TAKEN) {
            inputAt(place).records--;
            places.put(id, TAKEN);
            if (--size == 0) {
                places = new DigestTable();
            }
        }
    }

    private Input inputAt(long place) {
        return inputsByNumber.get(Math.floorMod(place, 1 << INPUT_BITS));
    }

    private void add(Replay replay, long offset) {
        Input input = inputs.get(replay.input());
        if (input == null) {
            input = new Input(inputsByNumber.size());
            inputs.put(replay.input(), input);
            inputsByNumber.add(input);
        }
        places.put(replay.id(), (offset << INPUT_BITS) | input.number);
        size++;
        if (input.records++ == 0) {
            input.startOffset = offset;
        }
    }

    /** Returns the inputs that have queued records. */
    public Set<TopicPartition> inputs() {
        return Set.copyOf(Maps.filterValues(inputs, input -> input.records > 0).keySet());
    }

    /** Passes the queued records of some inputs to a visitor, in their order, until it returns false. */
    public void visit(Set<TopicPartition> partitions, Predicate<Replay> visitor) {
        Set<Input> wanted = Set.copyOf(Maps.filterEntries(
                        inputs, input -> partitions.contains(input.getKey()) && input.getValue().records > 0)
                .values());
        Set<Input> unseen = new HashSet<>(wanted);
        var left =
                new AtomicLong(wanted.stream().mapToLong(input -> input.records).sum());
        long fromOffset =
                wanted.stream().mapToLong(input -> input.startOffset).min().orElse(position);
        CommittedScan.scan(log, topic.partition(), fromOffset, position, entry -> {
            unseen.forEach(
                    input -> input.startOffset = Math.max(input.startOffset, Math.min(entry.offset(), position)));
            long place = places.get(ReplayTopic.idOf(entry)).orElse(TAKEN);
            if (place == TAKEN || (place >> INPUT_BITS) != entry.offset() || !wanted.contains(inputAt(place))) {
                return true;
            }
            unseen.remove(inputAt(place));
            return visitor.test(topic.queuedIn(entry).orElseThrow()) && left.decrementAndGet() > 0;
        });
    }

    private static final class Input {
        private final int number;
        private long records;

        /** A lower bound for the offsets of its queued records. */
        private long startOffset;

        Input(int number) {
            this.number = number;
        }
    }
}
