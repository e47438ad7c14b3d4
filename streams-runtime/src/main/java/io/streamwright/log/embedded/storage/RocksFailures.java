package io.streamwright.log.embedded.storage;

import io.streamwright.log.embedded.batch.RecordBatch;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Turns failures of RocksDB into the log's exceptions.
 *
 * @param directory of the log, for messages
 */
record RocksFailures(String directory) {

    /** Translates the failure of an action, given as a participle such as "written". */
    KafkaStorageException couldNotBe(String action, Exception cause) {
        String reason = cause instanceof RocksDBException rocks ? reason(rocks) : cause.toString();
        return new KafkaStorageException("the log in " + directory + " could not be " + action + ": " + reason, cause);
    }

    /** Tells wrong or missing files from other I/O errors. The Java binding has no subcode for a missing file. */
    static boolean isDamage(RocksDBException cause) {
        return codeOf(cause) != Status.Code.IOError
                || String.valueOf(cause.getMessage()).contains("No such file or directory");
    }

    /** Translates a read failure, distinguishing corruption from I/O errors. */
    RuntimeException reading(String what, RocksDBException cause) {
        if (codeOf(cause) == Status.Code.Corruption) {
            return new CorruptRecordException(
                    what + " of the log in " + directory + " is corrupt: " + cause.getMessage() + "; "
                            + RecordBatch.REMEDY_FOR_DAMAGE,
                    cause);
        }
        return new KafkaStorageException(
                what + " of the log in " + directory + " could not be read: " + reason(cause), cause);
    }

    private static String reason(RocksDBException cause) {
        if (cause.getStatus() != null && cause.getStatus().getSubCode() == Status.SubCode.NoSpace) {
            return "the disk is full; the log resumes when space is freed (" + cause.getMessage() + ")";
        }
        return String.valueOf(cause.getMessage());
    }

    private static Status.Code codeOf(RocksDBException cause) {
        return cause.getStatus() == null
                ? Status.Code.Undefined
                : cause.getStatus().getCode();
    }
}
