package io.streamwright.log.kafka;

import java.nio.ByteBuffer;
import java.util.OptionalLong;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the offsets that the cleaner has removed, from the headers of a partition's batches. No record is unpacked.
 *
 * <p><b>Rule: each offset has a record or a marker, until the cleaner removes it.</b> The cleaner either drops a batch, or lowers its count
 * of records and keeps its range of offsets (KIP-98).
 */
final class RemovedOffsets {
    private static final Logger LOG = LoggerFactory.getLogger(RemovedOffsets.class);

    private static final byte MAGIC = 2;

    // Positions in the header of a batch, which begins with its first offset.
    private static final int LENGTH_AT = 8;
    private static final int MAGIC_AT = 16;
    private static final int LAST_OFFSET_DELTA_AT = 23;
    private static final int COUNT_AT = 57;
    private static final int HEADER_BYTES = 61;

    private RemovedOffsets() {}

    /** Implements {@link io.streamwright.log.client.LogAdmin#intactEndOffset}. */
    static OptionalLong findFirst(Batches source, long startOffset, long endOffset) {
        try {
            return OptionalLong.of(search(source, startOffset, endOffset));
        } catch (ReflectiveOperationException
                | LinkageError
                | AuthorizationException
                | UnsupportedVersionException unable) {
            LOG.debug("the admin client cannot read the headers of batches", unable);
            return OptionalLong.empty();
        }
    }

    private static long search(Batches source, long startOffset, long endOffset) throws ReflectiveOperationException {
        ByteBuffer batches = ByteBuffer.allocate(0);
        for (long offset = startOffset; offset < endOffset; ) {
            batches = (batches.remaining() < HEADER_BYTES ? source.from(offset) : batches).slice();
            if (batches.remaining() < HEADER_BYTES || batches.get(MAGIC_AT) != MAGIC) {
                throw new UnsupportedVersionException("the batch at offset " + offset + " has an unknown format");
            }
            long firstOffset = batches.getLong(0);
            long offsets = batches.getInt(LAST_OFFSET_DELTA_AT) + 1L;
            if (firstOffset > offset || batches.getInt(COUNT_AT) < offsets) {
                return offset;
            }
            offset = Math.max(offset, firstOffset + offsets);
            batches.position(Math.min(batches.limit(), LENGTH_AT + Integer.BYTES + batches.getInt(LENGTH_AT)));
        }
        return endOffset;
    }

    /** Fetches from one partition, as {@link RawFetch#send} does. */
    interface Batches {
        ByteBuffer from(long offset) throws ReflectiveOperationException;
    }
}
