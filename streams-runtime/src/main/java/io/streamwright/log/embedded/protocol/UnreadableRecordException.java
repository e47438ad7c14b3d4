package io.streamwright.log.embedded.protocol;

/**
 * A stored state record cannot be decoded.
 *
 * <p>Storage verifies checksums, so this indicates a newer format version or a bug. Such a record is never skipped.
 */
public final class UnreadableRecordException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    public UnreadableRecordException(String message) {
        super(message);
    }
}
