package io.streamwright.log.embedded.socket;

import com.google.common.base.Ascii;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** Encodes response frames: a status, followed by the result or by the type and message of an exception. */
final class Responses {
    private static final int SUCCESS = 0;
    private static final int FAILURE = 1;
    private static final int MAX_MESSAGE_CHARS = 4_000;

    private Responses() {}

    static <R> byte[] success(Codec<R> codec, R result) {
        Encoder out = new Encoder();
        out.writeInt(SUCCESS);
        codec.write(out, result);
        return out.toBytes();
    }

    static byte[] failure(RuntimeException failure) {
        Class<?> type = failure.getClass();
        while (!isPortable(type.getName())) {
            type = type.getSuperclass();
        }
        Encoder out = new Encoder();
        out.writeInt(FAILURE);
        out.writeString(type.getName());
        out.writeString(Ascii.truncate(String.valueOf(failure.getMessage()), MAX_MESSAGE_CHARS, "..."));
        LogCodecs.OFFSETS.write(
                out,
                failure instanceof OffsetOutOfRangeException range ? range.offsetOutOfRangePartitions() : Map.of());
        return out.toBytes();
    }

    /** Returns the result, or throws the exception that the server reported. */
    static <R> R decode(byte[] frame, Codec<R> codec) {
        Decoder in = Decoder.ofResponse(frame);
        if (in.readInt() == SUCCESS) {
            return in.readLast(codec);
        }
        String type = in.readString();
        String message = in.readString();
        Map<TopicPartition, Long> outOfRange = in.readLast(LogCodecs.OFFSETS);
        throw outOfRange.isEmpty() ? exception(type, message) : new OffsetOutOfRangeException(message, outOfRange);
    }

    private static RuntimeException exception(String type, String message) {
        if (!isPortable(type)) {
            return new KafkaException(type + ": " + message);
        }
        try {
            return Class.forName(type, false, KafkaException.class.getClassLoader())
                    .asSubclass(RuntimeException.class)
                    .getConstructor(String.class)
                    .newInstance(message);
        } catch (ReflectiveOperationException | ClassCastException unknown) {
            return new KafkaException(type + ": " + message, unknown);
        }
    }

    private static boolean isPortable(String type) {
        // The replacement jar has the library's own exceptions in a package of Kafka's, which the peer may lack.
        return (type.startsWith("org.apache.kafka.") && !type.startsWith("org.apache.kafka.streams."))
                || type.startsWith("java.lang.");
    }
}
