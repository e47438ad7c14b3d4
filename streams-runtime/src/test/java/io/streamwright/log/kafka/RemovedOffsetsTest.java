package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.log.simulated.Proxies;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.junit.jupiter.api.Test;

/** Kafka's own classes write the batches. */
final class RemovedOffsetsTest {
    private final NavigableMap<Long, MemoryRecords> byLastOffset = new TreeMap<>();
    private final List<Long> fetchedOffsets = new ArrayList<>();
    private int maxBytes = 1_000;

    @Test
    void gapsAreMarkers_findsNothingInOneFetch() {
        addRecords(0, 1);
        addMarker(2);
        addMarker(3);
        addRecords(4, 5);

        assertThat(find(1, 5)).hasValue(5);
        assertThat(fetchedOffsets).containsExactly(1L);
    }

    @Test
    void batchIsDropped_findsItWhereverResponsesAreCutOff() {
        addRecords(0, 1);
        addMarker(2);
        addRecords(3);
        addMarker(5);

        for (maxBytes = 1; maxBytes < 400; maxBytes++) {
            assertThat(find(0, 6)).hasValue(4);
        }
    }

    @Test
    void batchHasLostARecord_findsItsFirstOffset() {
        addMarker(0);
        addRecords(1, 2, 4);
        addMarker(5);

        assertThat(find(0, 6)).hasValue(1);
        assertThat(find(5, 6)).hasValue(6);
    }

    @Test
    void supplierWrapsTheAdminClient_cannotTell() {
        Admin wrapped = Proxies.around(Admin.class, null, (method, arguments, call) -> call.get());

        assertThat(RemovedOffsets.findFirst(
                        offset -> RawFetch.send(wrapped, new TopicPartition("in", 0), offset, 1, 0), 0, 1))
                .isEmpty();
    }

    @Test
    void adminClientMayNotRead_cannotTell() {
        assertThat(findDespite(new TopicAuthorizationException("denied"))).isEmpty();
    }

    @Test
    void brokerDoesNotRespond_throwsSoThatTheCheckIsRepeated() {
        assertThatThrownBy(() -> findDespite(new TimeoutException())).isInstanceOf(TimeoutException.class);
    }

    private static OptionalLong findDespite(RuntimeException failure) {
        return RemovedOffsets.findFirst(
                offset -> {
                    throw failure;
                },
                0,
                1);
    }

    private OptionalLong find(long startOffset, long endOffset) {
        return RemovedOffsets.findFirst(this::fetch, startOffset, endOffset);
    }

    private ByteBuffer fetch(long offset) {
        fetchedOffsets.add(offset);
        ByteBuffer all = ByteBuffer.allocate(1_000);
        byLastOffset.tailMap(offset).values().forEach(batch -> all.put(batch.buffer()));
        int firstBytes = byLastOffset.ceilingEntry(offset).getValue().sizeInBytes();
        return all.slice(0, Math.min(all.position(), Math.max(firstBytes, maxBytes)));
    }

    private void addRecords(long... offsets) {
        try (MemoryRecordsBuilder batch = MemoryRecords.builder(
                ByteBuffer.allocate(200), Compression.gzip().build(), TimestampType.CREATE_TIME, offsets[0])) {
            Arrays.stream(offsets).forEach(offset -> batch.appendWithOffset(offset, 0, new byte[1], new byte[1]));
            byLastOffset.put(offsets[offsets.length - 1], batch.build());
        }
    }

    private void addMarker(long offset) {
        byLastOffset.put(
                offset,
                MemoryRecords.withEndTransactionMarker(
                        offset, 0, 0, 1, (short) 0, new EndTransactionMarker(ControlRecordType.COMMIT, 0)));
    }
}
