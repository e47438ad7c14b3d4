package io.streamwright.testing;

import java.util.function.Predicate;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/**
 * Selects the calls that trigger a fault. A null filter matches everything.
 *
 * @param record must match a record of the transaction
 * @param skip the number of matching calls to let pass first
 * @param times the number of calls to fire on after those
 * @param afterEffect whether the call takes effect before the fault fires
 */
record FaultPoint(
        LogCall call,
        @Nullable String transactionalId,
        @Nullable String topic,
        @Nullable Predicate<ProducerRecord<byte[], byte[]>> record,
        int skip,
        int times,
        boolean afterEffect) {

    /**
     * Returns whether the call {@code made} matches this selector's kind of call, transactional id, topic and record
     * filter.
     *
     * @param fault the fault that this selector belongs to, by which the call lists the record filters that it matched
     */
    boolean isAt(Invocation made, Fault fault) {
        return call == made.kind()
                && (transactionalId == null || transactionalId.equals(made.transactionalId()))
                && (topic == null || made.topics().contains(topic))
                && (record == null || made.byRecord().contains(fault));
    }

    /**
     * Returns whether this selector has a record filter, and {@code appended} passes it and the filters on topic and
     * transactional id.
     *
     * @param writer the transactional id of the producer that appended the record
     */
    boolean isAbout(String writer, ProducerRecord<byte[], byte[]> appended) {
        return record != null
                && (transactionalId == null || transactionalId.equals(writer))
                && (topic == null || topic.equals(appended.topic()))
                && record.test(appended);
    }

    @Override
    public String toString() {
        return call
                + (transactionalId == null ? "" : " of writer " + transactionalId)
                + (topic == null ? "" : " on topic " + topic)
                + (record == null ? "" : " with a certain record")
                + (afterEffect ? ", after it took effect" : "");
    }
}
