package io.streamwright.task.input;

import io.streamwright.log.LogRecord;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;

/**
 * The records that the open transaction has taken from one queue, kept while a task often rewinds to skip a record. Fetching
 * them again would cost a round trip, and all records that were fetched ahead.
 *
 * <p>Confined to the task's thread.
 */
final class KeptInput {
    /** For how many transactions after such a rewind records are kept. */
    private static final int TRANSACTIONS = 32;

    private final long maxBytes;
    private int transactionsLeft;

    /** Null if some of the transaction's records are missing. */
    private @Nullable List<LogRecord> records;

    private long startOffset;
    private long bytes;

    KeptInput(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    void renew() {
        transactionsLeft = TRANSACTIONS;
    }

    /** Starts the next transaction's records, and returns false if keeping them is no longer worth it. */
    boolean startAt(long offset) {
        records = new ArrayList<>();
        startOffset = offset;
        bytes = 0;
        return transactionsLeft-- > 0;
    }

    void add(LogRecord record) {
        bytes += RecordBytes.of(record.key(), record.value(), record.headers());
        if (bytes > maxBytes) {
            records = null;
        } else if (records != null) {
            records.add(record);
        }
    }

    /** Returns all records that were taken from an offset on; null if they are not here. */
    @Nullable
    List<LogRecord> from(long offset) {
        return offset == startOffset ? records : null;
    }

    long bytes() {
        return bytes;
    }

    /** Returns a copy for user code, which may change the bytes that it gets. */
    static LogRecord copyOf(LogRecord record) {
        Header[] headers = record.headers().length == 0
                ? record.headers()
                : record.headers().clone();
        for (int index = 0; index < headers.length; index++) {
            headers[index] = new RecordHeader(headers[index].key(), copyOf(headers[index].value()));
        }
        return new LogRecord(
                record.offset(), record.timestamp(), copyOf(record.key()), copyOf(record.value()), headers);
    }

    private static byte @Nullable [] copyOf(byte @Nullable [] bytes) {
        return bytes == null ? null : bytes.clone();
    }
}
