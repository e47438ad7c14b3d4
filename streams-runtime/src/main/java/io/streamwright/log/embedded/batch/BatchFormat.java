package io.streamwright.log.embedded.batch;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * The binary layout of a batch, as position, field and size in bytes.
 *
 * <pre>
 *  0  base offset      8  set by the log on append; not checksummed
 *  8  appended at      8  the log's time in epoch milliseconds; set on append, not checksummed
 * 16  checksum         4  CRC-32C of all following bytes
 * 20  magic            1
 * 21  flags            1  control, commit
 * 22  reserved         2
 * 24  producer id      8
 * 32  producer epoch   8  in a marker: the data epoch of the transaction it ends
 * 40  base sequence    4  in a marker: the coordinator epoch
 * 44  record count     4
 * 48  base timestamp   8
 * 56  max timestamp    8
 * 64  records
 * </pre>
 *
 * <p>A record consists of timestamp delta, key, value, header count and headers. Nullable byte strings are prefixed
 * with their length plus one, or zero for null; numbers are {@link Varints}. A record's offset is the base offset plus
 * its index.
 *
 * <p>A compacted batch (magic 2) holds the surviving committed records of a range of offsets, and belongs to no
 * transaction. The length of the range replaces the producer epoch, and each record starts with its offset delta. The
 * batches of a partition thus stay contiguous, and a missing one is always damage.
 */
final class BatchFormat {
    static final int BASE_OFFSET = 0;
    static final int APPENDED_AT = 8;
    static final int CHECKSUM = 16;
    static final int MAGIC = 20;
    static final int FLAGS = 21;
    static final int PRODUCER_ID = 24;
    static final int EPOCH = 32;
    static final int OFFSET_SPAN = EPOCH;
    static final int BASE_SEQUENCE = 40;
    static final int COUNT = 44;
    static final int BASE_TIMESTAMP = 48;
    static final int MAX_TIMESTAMP = 56;
    static final int HEADER_BYTES = 64;

    static final byte CURRENT_MAGIC = 1;
    static final byte COMPACTED_MAGIC = 2;
    static final int FLAG_CONTROL = 1;
    static final int FLAG_COMMIT = 2;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    private BatchFormat() {}

    static long getLong(byte[] bytes, int position) {
        return (long) LONGS.get(bytes, position);
    }

    static int getInt(byte[] bytes, int position) {
        return (int) INTS.get(bytes, position);
    }

    static void putLong(byte[] bytes, int position, long value) {
        LONGS.set(bytes, position, value);
    }

    static void putInt(byte[] bytes, int position, int value) {
        INTS.set(bytes, position, value);
    }

    static int checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, MAGIC, bytes.length - MAGIC);
        return (int) crc.getValue();
    }
}
