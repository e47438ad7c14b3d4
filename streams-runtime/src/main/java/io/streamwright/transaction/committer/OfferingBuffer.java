package io.streamwright.transaction.committer;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.streamwright.log.client.GroupCommitSupport.RecordCheck;
import io.streamwright.processor.TaskId;
import io.streamwright.transaction.Offer;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** A buffer that offers its records for repartition topics to local readers, and notes what its own task has taken. */
final class OfferingBuffer extends RecordBuffer {
    private final OfferedTopics topics;
    private final Map<TopicPartition, BufferedOffer> offers = new LinkedHashMap<>();
    private Map<Offer, Integer> taken = Map.of();
    private int offeredRecords;

    OfferingBuffer(
            TaskId task, BufferBudget budget, Function<TopicPartition, RecordCheck> checks, OfferedTopics topics) {
        super(task, budget, checks);
        this.topics = topics;
    }

    /** With hand-over, all tasks of an instance have such buffers. */
    static OfferingBuffer of(TaskCommit commit) {
        return (OfferingBuffer) commit.records;
    }

    @Override
    int append(
            TopicPartition partition,
            long timestamp,
            byte @Nullable [] key,
            byte @Nullable [] value,
            Header[] headers) {
        int position = super.append(partition, timestamp, key, value, headers);
        if (topics.includes(partition) && !isLarge()) {
            BufferedOffer offer = offers.get(partition);
            if (offer == null) {
                offer = new BufferedOffer(partition, timestamp);
                offers.put(partition, offer);
            }
            offer.add(chunks.size(), position);
            offeredRecords++;
        }
        return position;
    }

    @Override
    Runnable undoOfAppend(TopicPartition partition) {
        Runnable ofBuffer = super.undoOfAppend(partition);
        int offeredBefore = offeredRecords;
        return () -> {
            ofBuffer.run();
            if (offeredRecords > offeredBefore) {
                offeredRecords--;
                BufferedOffer offer = requireNonNull(offers.get(partition));
                offer.removeLast();
                if (offer.size() == 0) {
                    offers.remove(partition);
                }
            }
        };
    }

    @Override
    void seal() {
        super.seal();
        offers.values().removeIf(offer -> !seal(offer));
    }

    private boolean seal(BufferedOffer offer) {
        Long writtenOffset = topics.writtenOffset(offer.partition());
        if (writtenOffset == null || isLarge()) {
            return false;
        }
        offer.seal(chunks, writtenOffset);
        return true;
    }

    /** Returns what local readers may take from the sealed buffer. */
    Collection<BufferedOffer> offers() {
        return offers.values();
    }

    /** Returns the number of records for the {@link OfferedTopics}. */
    int offeredRecords() {
        return offeredRecords;
    }

    void setTaken(Map<Offer, Integer> counts) {
        taken = Map.copyOf(counts);
    }

    /** Returns how many records of other commits' offers the task has processed. */
    Map<Offer, Integer> taken() {
        return taken;
    }

    /** Reads the selected records, less the given number at the start of each offer. */
    Unwritten readWithout(Map<Offer, Integer> takenByReaders, Predicate<TopicPartition> selected) {
        Multiset<TopicPartition> leftOut = HashMultiset.create();
        for (BufferedOffer offer : offers.values()) {
            int count = takenByReaders.getOrDefault(offer, 0);
            leftOut.add(offer.partition(), count);
            offer.sentWithout(count);
        }
        return read(partition -> !leftOut.remove(partition) && selected.test(partition));
    }

    @Override
    void release() {
        offers.values().forEach(BufferedOffer::withdraw);
        super.release();
    }
}
