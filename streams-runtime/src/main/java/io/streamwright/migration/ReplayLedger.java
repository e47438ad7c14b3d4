package io.streamwright.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.common.base.Splitter;
import com.google.common.hash.HashCode;
import io.streamwright.control.Origin;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.log.client.EngineLog;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;

/**
 * The records that earlier releases have replayed by appending them to their topics. Immutable.
 *
 * <p>A value is {@code copy TOPIC PARTITION OFFSET TOPIC_ID HISTORY}, or empty in the first of those releases. The key
 * is the record's input id, followed in an internal topic by the position of the last rewind, if any, to survive compaction.
 */
public final class ReplayLedger {

    private static final String COPY = "copy";

    private static final int INPUT_ID_BYTES = 32;

    private final String applicationId;

    private final EngineLog log;

    /** The end of the topic, which is read again for each use; 0 if it has no copy. */
    private final long endOffset;

    /** A replayed record, behind a position of the history. Earlier releases did not record its origin. */
    public record Copy(long offset, HashCode inputId, Optional<Origin> origin) {}

    /** Reads an application's ledger, which is empty if it is missing or the ACLs hide it. */
    public ReplayLedger(EngineLog log, String applicationId) {
        this.applicationId = applicationId;
        this.log = log;
        long end = LedgerTopic.endOffset(log.topics(), applicationId);
        boolean isEmpty = CommittedScan.scan(
                log, LedgerTopic.of(applicationId), end, entry -> copyIn(entry).isEmpty());
        this.endOffset = isEmpty ? 0 : end;
    }

    /** Reads the ledger of another application, as far as the ACLs allow. */
    public static Optional<ReplayLedger> ofOther(EngineLog log, String applicationId) {
        try {
            return Optional.of(new ReplayLedger(log, applicationId));
        } catch (AuthorizationException refused) {
            return Optional.empty();
        }
    }

    private Optional<Copy> copyIn(LogRecord entry) {
        if (OlderEvents.inLedger(entry).isPresent()) {
            return Optional.empty();
        }
        List<String> fields =
                Splitter.on(' ').splitToList(new String(Objects.requireNonNullElse(entry.value(), new byte[0]), UTF_8));
        Optional<Origin> origin = switch (fields.get(0)) {
            case "" -> Optional.empty();
            case COPY ->
                Optional.of(new Origin(
                        new TopicPartition(fields.get(1), Integer.parseInt(fields.get(2))),
                        Long.parseLong(fields.get(3)),
                        fields.get(4),
                        Long.parseLong(fields.get(5))));
            default ->
                throw new IllegalArgumentException(LedgerTopic.of(applicationId) + " has an unknown entry at offset "
                        + entry.offset() + ". Use the version that wrote it");
        };
        return Optional.of(new Copy(
                entry.offset(),
                HashCode.fromBytes(Arrays.copyOf(requireNonNull(entry.key()), INPUT_ID_BYTES)),
                origin));
    }

    public String applicationId() {
        return applicationId;
    }

    public void forEach(Consumer<Copy> visitor) {
        CommittedScan.scan(log, LedgerTopic.of(applicationId), endOffset, entry -> {
            copyIn(entry).ifPresent(visitor);
            return true;
        });
    }
}
