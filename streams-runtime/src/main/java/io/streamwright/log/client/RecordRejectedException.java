package io.streamwright.log.client;

import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;

/** A record was not appended because its topic does not accept it. The transaction is unaffected. */
public final class RecordRejectedException extends InvalidRecordException {
    private static final long serialVersionUID = 1L;

    private final KafkaException reason;

    public RecordRejectedException(KafkaException reason) {
        super(reason.getMessage(), reason);
        this.reason = reason;
    }

    /** Returns the exception that a producer reports for the record. */
    public KafkaException reason() {
        return reason;
    }
}
