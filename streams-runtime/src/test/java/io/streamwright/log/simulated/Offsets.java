package io.streamwright.log.simulated;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import com.google.common.collect.Tables;
import io.streamwright.log.LogRecord;
import io.streamwright.log.simulated.Transaction.Outcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** The offsets of all groups. They are records in a partition, and pending until their marker is there (KIP-447). */
final class Offsets {
    private static final LogRecord BLANK = new LogRecord(0, 0, null, null, LogRecord.NO_HEADERS);

    final Partition partition = new Partition(new TopicPartition("__consumer_offsets", 0));

    private final List<Pending> pending = new ArrayList<>();
    private final Table<String, TopicPartition, OffsetAndMetadata> committed =
            Tables.newCustomTable(new HashMap<>(), HashMap::new);

    /** Where each committed offset is in the partition. The later record wins, in whichever order the markers come. */
    private final Table<String, TopicPartition, Long> recordOffsets = HashBasedTable.create();

    void add(Transaction transaction, String groupId, Map<TopicPartition, OffsetAndMetadata> offsets) {
        transaction.groupId = groupId;
        transaction.offsets.putAll(offsets);
        pending.add(new Pending(partition.append(transaction, BLANK), groupId, offsets));
    }

    boolean areStable(String groupId, Collection<TopicPartition> inputs) {
        applyMarkers();
        return pending.stream()
                .allMatch(open -> !open.groupId.equals(groupId) || Collections.disjoint(open.offsets.keySet(), inputs));
    }

    Map<TopicPartition, OffsetAndMetadata> committed(String groupId) {
        applyMarkers();
        return Collections.unmodifiableMap(committed.row(groupId));
    }

    void removeGroup(String groupId) {
        applyMarkers();
        committed.row(groupId).clear();
    }

    void removeTopic(String topic) {
        applyMarkers();
        committed.cellSet().removeIf(offset -> offset.getColumnKey().topic().equals(topic));
    }

    private void applyMarkers() {
        for (Pending marked : pending) {
            if (marked.entry.marked == Outcome.COMMITTED) {
                long recordOffset = marked.entry.record.offset();
                marked.offsets.forEach((input, offset) -> {
                    if (recordOffsets.row(marked.groupId).merge(input, recordOffset, Math::max) == recordOffset) {
                        committed.put(marked.groupId, input, offset);
                    }
                });
            }
        }
        pending.removeIf(marked -> marked.entry.marked != Outcome.UNDECIDED);
    }

    private record Pending(Partition.Entry entry, String groupId, Map<TopicPartition, OffsetAndMetadata> offsets) {}
}
