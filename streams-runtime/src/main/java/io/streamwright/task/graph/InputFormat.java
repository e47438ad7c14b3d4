package io.streamwright.task.graph;

import org.apache.kafka.common.serialization.Deserializer;

/**
 * The key or value deserializer of a source.
 *
 * <p>Owner: the task, as deserializers need not be thread-safe.
 *
 * @param part {@code key} or {@code value}
 * @param isDefault whether the deserializer comes from the configured default serde
 * @param usesHeaders whether the deserializer must be given the record's headers
 */
record InputFormat(String part, Deserializer<?> deserializer, boolean isDefault, boolean usesHeaders) {
    InputFormat(String part, Deserializer<?> deserializer, boolean isDefault) {
        this(part, deserializer, isDefault, SerdeHeaders.reachDeserializer(deserializer));
    }

    boolean isKey() {
        return part.equals("key");
    }

    /** Returns the message for a deserialization error, with a suggested fix. */
    String mismatch(int bytes) {
        String setting = "default." + part + ".serde";
        return "cannot deserialize the " + part + " (" + bytes + " bytes) with "
                + deserializer.getClass().getName()
                + (isDefault ? ", the default of " + setting : ", which the topology specifies")
                + "; give the source the serde the topic was written with, by Consumed.with"
                + (isDefault ? " or the " + setting + " setting" : "");
    }
}
