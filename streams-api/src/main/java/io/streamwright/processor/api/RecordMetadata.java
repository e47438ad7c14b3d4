package io.streamwright.processor.api;

/** The topic, partition and offset of an input record. */
public interface RecordMetadata {

    /** Returns the input topic. */
    String topic();

    /** Returns the input partition. */
    int partition();

    /** Returns the offset in the input partition. */
    long offset();
}
