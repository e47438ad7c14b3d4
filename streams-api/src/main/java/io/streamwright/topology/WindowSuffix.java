package io.streamwright.topology;

import io.streamwright.kstream.SessionWindowedDeserializer;
import io.streamwright.kstream.SessionWindowedSerializer;
import io.streamwright.kstream.TimeWindowedDeserializer;
import io.streamwright.kstream.TimeWindowedSerializer;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/** A serializer of windowed keys that tells how many bytes the window adds to a key. */
public interface WindowSuffix {
    int OF_WINDOW = Long.BYTES;
    int OF_SESSION = 2 * Long.BYTES;

    int windowBytes();

    /** Returns the length of the window in the keys that a user's deserializer reads; 0 if they have none. */
    static int readBy(@Nullable Deserializer<?> deserializer) {
        return deserializer instanceof TimeWindowedDeserializer
                ? OF_WINDOW
                : deserializer instanceof SessionWindowedDeserializer ? OF_SESSION : 0;
    }

    /** Returns the length of the window in the keys of any serializer; 0 if they have none. */
    static int of(@Nullable Serializer<?> serializer) {
        if (serializer instanceof WindowSuffix suffix) {
            return suffix.windowBytes();
        }
        return serializer instanceof TimeWindowedSerializer
                ? OF_WINDOW
                : serializer instanceof SessionWindowedSerializer ? OF_SESSION : 0;
    }
}
