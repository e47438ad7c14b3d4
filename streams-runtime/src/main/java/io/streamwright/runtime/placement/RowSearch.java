package io.streamwright.runtime.placement;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.ReaderOptions;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * What is left of a search for some keys in the partition where they belong.
 *
 * @param missing the suspects whose keys no record before the offset has
 */
record RowSearch(TopicPartition partition, long offset, List<Suspect> missing) {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(200);
    private static final int MAX_EMPTY_POLLS = 50;

    /**
     * Reads on to the present end of the partition, or until all keys are found. Blocks.
     *
     * @throws TimeoutException if it does not get there, as behind an open transaction
     */
    RowSearch continueIn(EngineLog log, BooleanSupplier isWanted) {
        List<TopicPartition> only = List.of(partition);
        long position = Math.max(offset, log.topics().startOffsets(only).getOrDefault(partition, 0L));
        long end = log.topics().endOffsets(only).getOrDefault(partition, 0L);
        Set<Suspect> left = new LinkedHashSet<>(missing);
        SetMultimap<Long, Suspect> byKey = HashMultimap.create();
        for (Suspect suspect : missing) {
            byKey.put(suspect.givenKey(), suspect);
            byKey.put(suspect.ownKey(), suspect);
        }
        try (LogReader reader = log.openReader(ReaderOptions.DEFAULT, /* isBounded= */ true)) {
            reader.assign(only);
            reader.seek(partition, position);
            reader.resume(only);
            for (int emptyPolls = 0; position < end && !left.isEmpty(); ) {
                if (emptyPolls == MAX_EMPTY_POLLS || !isWanted.getAsBoolean()) {
                    throw new TimeoutException(
                            "the search of " + partition + " ends at offset " + position + " of " + end);
                }
                for (FetchedRecords fetched : reader.poll(POLL_TIMEOUT)) {
                    for (LogRecord record : fetched.records()) {
                        byte[] key = record.key();
                        if (key != null) {
                            left.removeAll(byKey.removeAll(Suspect.hashOf(key)));
                        }
                    }
                }
                long reached = reader.position(partition);
                emptyPolls = reached > position ? 0 : emptyPolls + 1;
                position = reached;
            }
        }
        return new RowSearch(partition, position, List.copyOf(left));
    }
}
