package io.streamwright.task.sink;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.streamwright.StreamsConfig;
import io.streamwright.bytes.FieldBytes;
import io.streamwright.sink.SinkPosition;
import io.streamwright.topology.RawInput;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Ties a sink's position to the records that it counts. The stored form is the topic's id, then a slash and the offset of
 * the last record, then a slash and the CRC-32C of that record's timestamp, key and value. Before the first record it is
 * the id alone. If the sink identifies its target, an at sign and that id follow, in hexadecimal.
 *
 * <p>The id reveals a recreated topic. The last record reveals a log that was restored from a backup, and has since been
 * filled with other records under the same id.
 */
record Lineage(String topicId) {
    String after(RawInput last) {
        Hasher content = Hashing.crc32c().newHasher().putLong(last.timestamp());
        FieldBytes.hash(content, last.key());
        FieldBytes.hash(content, last.value());
        return topicId + "/" + last.offset() + "/" + content.hash();
    }

    static SinkPosition withTarget(SinkPosition position, OptionalLong targetId) {
        return new SinkPosition(position.offset(), position.lineage() + suffix(targetId));
    }

    static SinkPosition withoutTarget(SinkPosition stored) {
        return new SinkPosition(stored.offset(), stored.lineage().replaceFirst("@.*", ""));
    }

    /** Returns whether a position describes the target that its sink has now. */
    static boolean describes(SinkPosition stored, OptionalLong targetId) {
        return stored.lineage().endsWith(suffix(targetId));
    }

    private static String suffix(OptionalLong targetId) {
        return targetId.isEmpty() ? "" : "@" + Long.toHexString(targetId.getAsLong());
    }

    /**
     * Says why a task cannot continue at the position that its sink has reported; empty if it can.
     *
     * @param startOffset of the first record that is not purged
     */
    Optional<String> conflict(SinkPosition stored, long startOffset, long endOffset) {
        if (!stored.lineage().equals(topicId) && !stored.lineage().startsWith(topicId + "/")) {
            return Optional.of("it holds results from an earlier topic of that name. The application was reset or"
                    + " restored from a savepoint that is not of the same moment as the sink, the"
                    + " topic was recreated, or another deployment with this application.id writes to the sink. Results"
                    + " that are computed again would be applied twice, so first remove what the sink holds of them");
        }
        if (stored.offset() < startOffset) {
            return Optional.of("it is at offset " + stored.offset() + ", but the topic is purged up to " + startOffset
                    + ". It was restored from an older backup than " + StreamsConfig.SINK_RETENTION_MS_CONFIG
                    + " covers, or is"
                    + " another database. Restore a newer backup, or empty it and reset the application");
        }
        return stored.offset() > endOffset ? Optional.of(logWasRestored(stored)) : Optional.empty();
    }

    static String logWasRestored(SinkPosition stored) {
        return "it is at offset " + stored.offset() + ", but the topic does not have the records that it wrote up to"
                + " there. The log was restored from an older backup or has lost records. Restore the sink to the same"
                + " time, or empty it and reset the application";
    }
}
