package io.streamwright.log.embedded.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.log.LogRecord;
import io.streamwright.log.embedded.batch.BatchBuilder;
import io.streamwright.log.embedded.batch.RecordBatch;
import io.streamwright.log.embedded.storage.PartitionKey;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Retention and size accounting of the tail cache. */
final class TailCacheTest {
    private final PartitionView view = new PartitionView(new PartitionKey(0, "t", 0), PartitionVisibility.EMPTY);
    private final PartitionCursor reader = new PartitionCursor(view.key().topicPartition(), view, new ReaderSignal());

    @BeforeEach
    void assignReader() {
        view.addReader(reader);
    }

    private static RecordBatch batchAt(long offset) {
        BatchBuilder builder = new BatchBuilder();
        builder.add(1, null, new byte[1], LogRecord.NO_HEADERS);
        RecordBatch batch = builder.seal(7, (short) 0, 0);
        batch.placeAt(offset, 1);
        return batch;
    }

    @Test
    void smallBatches_countWithWhatTheyCostApartFromTheirBytes() {
        // given room for two
        int cost = batchAt(0).sizeBytes() + TailCache.BYTES_PER_BATCH;
        TailCache cache = new TailCache(2L * cost);
        // when
        for (int offset = 0; offset < 100; offset++) {
            cache.add(view, batchAt(offset));
        }
        // then exactly the counted size is released
        assertThat(view.cached(97)).isNull();
        assertThat(view.cached(98)).isNotNull();
        assertThat(view.cached(99)).isNotNull();
    }

    @Test
    void partitionWithoutReaders_isNotCached() {
        view.removeReader(reader);
        new TailCache(1 << 20).add(view, batchAt(0));
        assertThat(view.cached(0)).isNull();
    }

    @Test
    void batchThatWasRead_isEvictedByTheNextWrite() {
        TailCache cache = new TailCache(1 << 20);
        cache.add(view, batchAt(0));
        cache.add(view, batchAt(1));

        reader.seek(1);
        cache.add(view, batchAt(2));

        assertThat(view.cached(0)).isNull();
        assertThat(view.cached(1)).isNotNull();
    }

    @Test
    void cacheWithoutRoom_keepsNothing() {
        new TailCache(0).add(view, batchAt(0));
        assertThat(view.cached(0)).isNull();
    }
}
