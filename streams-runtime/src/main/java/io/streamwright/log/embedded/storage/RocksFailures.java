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

    /**
     * Wraps {@code cause} in an exception which says that the log "could not be" {@code action}, a participle such as
     * "written".
     */
    KafkaStorageException couldNotBe(String action, Exception cause) {
        String reason = cause instanceof RocksDBException rocks ? reason(rocks) : cause.toString();
        return new KafkaStorageException("the log in " + directory + " could not be " + action + ": " + reason, cause);
    }

    /**
     * Returns whether the failure means corrupt or missing files, rather than another I/O error. Missing files are
     * recognized by the message, since the Java binding has no subcode for them.
     */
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
