package io.streamwright.reset.stopped;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.hash.HashCode;
import com.google.common.primitives.Bytes;
import com.google.common.primitives.Longs;
import io.streamwright.StreamsConfig;
import io.streamwright.log.LogClient;
import io.streamwright.log.LogRecord;
import io.streamwright.log.LogTopics;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TransactionalWriter;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.loop.Clock;
import io.streamwright.runtime.deployment.LedgerTopic;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.RetriableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The history of an application, which decides whether a dead letter still waits for its replay. Immutable.
 *
 * <p><b>Rule:</b> a dead letter counts until a {@link Rewind} undoes the work that wrote it, and so does a replay into an internal
 * topic. A replay into an input cannot be undone, so a rewind that reads both original and copy needs the user's consent.
 *
 * <p>Offsets in the ledger order these events. A dead letter has the end offset at which its instance started, and no instance
 * runs during a savepoint or rewind. All tools write under one transactional id, so a tool that opens its writer before it reads
 * the ledger commits only if nothing was added meanwhile.
 *
 * <p>A value has fields with a space between them:
 *
 * <ul>
 *   <li>{@code copy TOPIC PARTITION OFFSET TOPIC_ID HISTORY}, for a replayed record; empty in earlier releases. The key is the
 *       record's input id, followed in an internal topic by the offset of the last rewind, if any, to survive compaction.
 *   <li>{@code savepoint CREATED_MS}. The key is the end offset before the entry.
 *   <li>{@code resetting}, with such a key, before a reset deletes anything. While it is the last entry, replays are refused.
 *   <li>{@code rewind BACK_TO REPEATS_INTERNAL}, and {@code TOPIC PARTITION TOPIC_ID START END} for each range, with such a key.
 * </ul>
 */
public final class ReplayLedger {
    private static final Logger LOG = LoggerFactory.getLogger(ReplayLedger.class);
    private static final String COPY = "copy";
    private static final String SAVEPOINT = "savepoint";
    private static final String RESETTING = "resetting";
    private static final int INPUT_ID_BYTES = 32;

    private final String applicationId;
    private final long endOffset;
    private final List<Copy> copies = new ArrayList<>();
    private final NavigableMap<Long, Rewind> rewinds = new TreeMap<>();
    private final Map<Long, Long> savepointsByCreatedMs = new HashMap<>();
    private final NavigableMap<Long, Long> firstOffsetsByTimeMs = new TreeMap<>();
    private boolean isResetting;

    /** A replayed record, at an offset of the ledger. Earlier releases did not record its origin. */
    public record Copy(long offset, HashCode inputId, Optional<Origin> origin) {}

    /** Reads an application's ledger, which is empty if it is missing or the ACLs hide it. */
    public ReplayLedger(LogClient log, String applicationId) {
        this.applicationId = applicationId;
        this.endOffset = LedgerTopic.endOffset(log.topics(), applicationId);
        CommittedScan.scan(log, LedgerTopic.of(applicationId), endOffset, entry -> {
            add(entry);
            return true;
        });
    }

    /** Reads the ledger of another application, as far as the ACLs allow. */
    public static Optional<ReplayLedger> ofOther(LogClient log, String applicationId) {
        try {
            return Optional.of(new ReplayLedger(log, applicationId));
        } catch (AuthorizationException refused) {
            return Optional.empty();
        }
    }

    private void add(LogRecord entry) {
        List<String> fields = Splitter.on(' ').splitToList(new String(requireNonNull(entry.value()), UTF_8));
        firstOffsetsByTimeMs.putIfAbsent(entry.timestamp(), entry.offset());
        isResetting = false;
        switch (fields.get(0)) {
            case RESETTING -> isResetting = true;
            case SAVEPOINT -> savepointsByCreatedMs.put(Long.parseLong(fields.get(1)), entry.offset());
            case Rewind.KIND -> rewinds.put(entry.offset(), Rewind.fromFields(fields));
            case "" -> addCopy(entry, Optional.empty());
            case COPY ->
                addCopy(
                        entry,
                        Optional.of(new Origin(
                                new TopicPartition(fields.get(1).intern(), Integer.parseInt(fields.get(2))),
                                Long.parseLong(fields.get(3)),
                                fields.get(4).intern(),
                                Long.parseLong(fields.get(5)))));
            default ->
                throw new IllegalArgumentException(LedgerTopic.of(applicationId) + " has an unknown entry at offset "
                        + entry.offset() + ". Use the version that wrote it");
        }
    }

    private void addCopy(LogRecord entry, Optional<Origin> origin) {
        copies.add(new Copy(
                entry.offset(),
                HashCode.fromBytes(Arrays.copyOf(requireNonNull(entry.key()), INPUT_ID_BYTES)),
                origin));
    }

    /** Returns false if the ledger only seemed to be missing, because a broker did not list the new topic yet. */
    public boolean isCurrent(LogTopics topics) {
        return endOffset > 0
                || topics.stableOffsets(Set.of(LedgerTopic.of(applicationId))).containsValue(0L);
    }

    /** Refuses a replay while it is unknown which dead letters a reset makes void. */
    public void requireNoReset() {
        if (isResetting) {
            throw new InvalidConfigurationException("a reset of application " + applicationId
                    + " has not finished. Wait for it, or run it again if it was interrupted."
                    + " To keep the present state instead, create a savepoint");
        }
    }

    public List<Copy> copies() {
        return List.copyOf(copies);
    }

    /** Returns whether a record is from a topic whose content a restore or reset replaces. */
    public boolean isInternal(Origin origin) {
        return OwnTopics.isRepartition(applicationId, origin.partition().topic());
    }

    /** Returns the offset of the last rewind below an offset; -1 if there is none. */
    public long rewindBefore(long offset) {
        return Objects.requireNonNullElse(rewinds.lowerKey(offset), -1L);
    }

    public boolean hasRewindSince(Origin origin) {
        return rewinds.ceilingKey(origin.history()) != null;
    }

    /** Returns whether the work in which a record failed has been undone. */
    public boolean isUndone(Origin origin) {
        return isUndone(origin.history(), rewind -> rewind.repeats(origin, isInternal(origin)));
    }

    /** Returns whether the state has gone back to a time before a replay. */
    public boolean isUndone(Copy copy) {
        return isUndone(copy.offset + 1, rewind -> false);
    }

    /** Walks back from the present. A rewind can itself be undone, by the restore of a savepoint from before it. */
    private boolean isUndone(long history, Predicate<Rewind> repeats) {
        Map.Entry<Long, Rewind> last = rewinds.lastEntry();
        while (last != null && history <= last.getKey()) {
            Rewind rewind = last.getValue();
            if (history > rewind.backTo() || repeats.test(rewind)) {
                return true;
            }
            last = rewinds.lowerEntry(Math.min(last.getKey(), rewind.backTo()));
        }
        return false;
    }

    /** Returns the offset of a savepoint's entry; empty for one of an earlier release or another log. */
    public Optional<Long> savepoint(long createdMs) {
        return Optional.ofNullable(savepointsByCreatedMs.get(createdMs));
    }

    /** Returns the offset of the first entry after a time, by the clocks of the tools. */
    public long firstOffsetAfter(long timeMs) {
        Map.Entry<Long, Long> first = firstOffsetsByTimeMs.higherEntry(timeMs);
        return first == null ? Rewind.NO_ENTRY : first.getValue();
    }

    /**
     * Returns a refusal if replayed records would be processed as both original and copy.
     *
     * @param inputs the input that is read again
     * @param savepoint the offset at which the restored state was saved; empty for a reset
     */
    public Optional<String> refusalOf(Rewind inputs, Optional<Long> savepoint) {
        long count = copies.stream()
                .filter(copy -> copy.origin
                        // A call that is pending in the savepoint is repeated although its input is not read again.
                        .map(origin -> !isInternal(origin)
                                && (inputs.repeats(origin, false)
                                        || (origin.history() > savepoint.orElse(Rewind.NO_ENTRY) && !isUndone(origin))))
                        .orElseGet(() -> inputs.repeatsInternal() && copy.offset >= savepoint.orElse(0L)))
                .count();
        return refusalFor(count);
    }

    /** Returns a refusal if another application has replayed records that are read again, as far as the ACLs show. */
    public static Optional<String> refusalByOthers(StoppedApplication application, Rewind inputs) {
        if (inputs.ranges().isEmpty()) {
            return Optional.empty();
        }
        return LedgerTopic.applicationIds(application.log().topics()).stream()
                .filter(id -> !id.equals(application.id()))
                .flatMap(id -> ofOther(application.log(), id).stream())
                .flatMap(other -> other.refusalFor(other.countOriginalsIn(inputs)).stream())
                .findFirst();
    }

    private long countOriginalsIn(Rewind inputs) {
        return copies.stream()
                .flatMap(copy -> copy.origin.stream())
                .filter(origin -> inputs.repeats(origin, false))
                .count();
    }

    private Optional<String> refusalFor(long count) {
        return count == 0
                ? Optional.empty()
                : Optional.of("up to " + count + " replayed dead letters of application " + applicationId
                        + " would count twice, since the input has both the original and its copy. Go back only to a"
                        + " point after the originals, or accept that with --accept-replayed");
    }

    /** Adds the entry of a replayed record to a transaction. */
    public void appendCopy(TransactionalWriter writer, HashCode inputId, Origin origin) {
        byte[] suffix = isInternal(origin) && !rewinds.isEmpty() ? Longs.toByteArray(rewinds.lastKey()) : new byte[0];
        append(
                writer,
                applicationId,
                Bytes.concat(inputId.asBytes(), suffix),
                List.of(
                        COPY,
                        origin.partition().topic(),
                        origin.partition().partition(),
                        origin.offset(),
                        origin.topicId(),
                        origin.history()));
    }

    public static void appendSavepoint(TransactionalWriter writer, StoppedApplication application, long createdMs) {
        append(writer, application.id(), unusedKey(application), List.of(SAVEPOINT, createdMs));
    }

    public static void appendResetting(TransactionalWriter writer, StoppedApplication application) {
        append(writer, application.id(), unusedKey(application), List.of(RESETTING));
    }

    public static void appendRewind(TransactionalWriter writer, StoppedApplication application, Rewind rewind) {
        append(writer, application.id(), unusedKey(application), rewind.toFields());
    }

    private static byte[] unusedKey(StoppedApplication application) {
        return Longs.toByteArray(LedgerTopic.endOffset(application.log().topics(), application.id()));
    }

    private static void append(TransactionalWriter writer, String applicationId, byte[] key, List<Object> fields) {
        writer.append(
                LedgerTopic.of(applicationId),
                Clock.system().nowMs(),
                key,
                Joiner.on(' ').join(fields).getBytes(UTF_8),
                LogRecord.NO_HEADERS);
    }

    /** Creates the ledger if it is missing. Returns false if the cluster refuses its use, which must not prevent a repair. */
    public static boolean create(StoppedApplication application, StreamsConfig settings) {
        TopicSpec topic = LedgerTopic.specFor(application.id(), settings);
        try {
            application.log().topics().createIfMissing(topic);
            return application.log().topics().mayReadAndWrite(topic.name());
        } catch (RetriableException outage) {
            throw outage;
        } catch (ApiException refused) {
            LOG.warn(
                    "topic {} cannot be created, so a replay will not know which dead letters a restore or reset has made void: {}",
                    topic.name(),
                    refused.getMessage());
            return false;
        }
    }
}
