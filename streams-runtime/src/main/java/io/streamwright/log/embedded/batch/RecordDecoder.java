package io.streamwright.log.embedded.batch;

import io.streamwright.bytes.FieldBytes;
import io.streamwright.bytes.Varints;
import io.streamwright.log.LogRecord;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;

/** Decodes the records of one batch. Single-use and not thread-safe. */
final class RecordDecoder {
    private static final byte[] EMPTY = {};

    private final ByteBuffer in;
    private final long baseOffset;
    private final int count;
    private final long baseTimestamp;

    RecordDecoder(byte[] bytes, long baseOffset, int count, long baseTimestamp) {
        this.in = ByteBuffer.wrap(bytes).position(BatchFormat.HEADER_BYTES);
        this.baseOffset = baseOffset;
        this.count = count;
        this.baseTimestamp = baseTimestamp;
    }

    List<LogRecord> decode(long fromOffset) {
        boolean compacted = in.get(BatchFormat.MAGIC) == BatchFormat.COMPACTED_MAGIC;
        List<LogRecord> records = new ArrayList<>(count);
        try {
            for (int index = 0; index < count; index++) {
                LogRecord record = next(baseOffset + (compacted ? Varints.readSigned(in) : index));
                if (record.offset() >= fromOffset) {
                    records.add(record);
                }
            }
        } catch (BufferUnderflowException | IllegalArgumentException cause) {
            throw new CorruptRecordException(
                    "batch at offset " + baseOffset + " ends inside a record, at byte " + in.position(), cause);
        }
        if (in.hasRemaining()) {
            throw new CorruptRecordException("batch at offset " + baseOffset + " has " + in.remaining()
                    + " bytes behind its " + count + " records");
        }
        return records;
    }

    private LogRecord next(long offset) {
        long timestamp = baseTimestamp + Varints.readSigned(in);
        byte[] key = byteString();
        byte[] value = byteString();
        int headers = FieldBytes.checked(in, Varints.read(in));
        return new LogRecord(offset, timestamp, key, value, headers == 0 ? LogRecord.NO_HEADERS : headers(headers));
    }

    private Header[] headers(int size) {
        Header[] headers = new Header[size];
        for (int index = 0; index < size; index++) {
            String key = new String(FieldBytes.takeRequired(in, Varints.read(in)), StandardCharsets.UTF_8);
            headers[index] = new RecordHeader(key, byteString());
        }
        return headers;
    }

    private byte @Nullable [] byteString() {
        long length = Varints.read(in) - 1;
        return length == 0 ? EMPTY : FieldBytes.take(in, length);
    }
}
