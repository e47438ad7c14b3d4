package io.streamwright.reset.stopped;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;

import com.google.common.base.Joiner;
import com.google.common.hash.HashCode;
import com.google.common.primitives.Bytes;
import com.google.common.primitives.Longs;
import io.streamwright.log.LogClient;
import io.streamwright.log.LogRecord;
import io.streamwright.log.LogTopics;
import io.streamwright.log.TransactionalWriter;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.loop.Clock;
import io.streamwright.runtime.deployment.DeploymentTopic;
import io.streamwright.runtime.deployment.LedgerTopic;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;

/**
 * The records that were replayed for an application. Immutable.
 *
 * <p>A replay into an input cannot be undone, so a rewind that reads both original and copy needs the user's consent.
 *
 * <p>A value is {@code copy TOPIC PARTITION OFFSET TOPIC_ID HISTORY POSITION}; earlier releases left out the last field or all. The key
 * is the record's input id, followed in an internal topic by the position of the last rewind, if any, to survive compaction.
 */
public final class ReplayLedger {
    /** Accepts that replayed records count twice. No topic or store can have this name. */
    public static final String COUNTED_TWICE = "replayed records";

    private static final String COPY = "copy";

    private static final int INPUT_ID_BYTES = 32;

    private final String applicationId;
    private final long endOffset;
    private final List<Copy> copies = new ArrayList<>();
    private final History history;

    /** A replayed record, behind a position of the history. Earlier releases did not record its origin. */
    public record Copy(long offset, HashCode inputId, Optional<Origin> origin) {}

    /** Reads an application's ledger, which is empty if it is missing or the ACLs hide it. */
    public ReplayLedger(LogClient log, String applicationId) {
        this(log, applicationId, History.of(log, applicationId));
    }

    ReplayLedger(LogClient log, String applicationId, History history) {
        this.history = history;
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
            History history = History.ifAllowed(log, applicationId)
                    .orElseGet(() -> new History(new StoppedApplication(applicationId, log)));
            return Optional.of(new ReplayLedger(log, applicationId, history));
        } catch (AuthorizationException refused) {
            return Optional.empty();
        }
    }

    private void add(LogRecord entry) {
        List<String> fields = History.fieldsOf(entry);
        if (History.includes(fields)) {
            return;
        }
        switch (fields.get(0)) {
            case "" -> addCopy(entry, entry.offset(), Optional.empty());
            case COPY ->
                addCopy(
                        entry,
                        fields.size() > 6 ? Long.parseLong(fields.get(6)) - 1 : entry.offset(),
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

    private void addCopy(LogRecord entry, long position, Optional<Origin> origin) {
        copies.add(new Copy(
                position, HashCode.fromBytes(Arrays.copyOf(requireNonNull(entry.key()), INPUT_ID_BYTES)), origin));
    }

    /** Returns false if the ledger only seemed to be missing, because a broker did not list the new topic yet. */
    public boolean isCurrent(LogTopics topics) {
        return endOffset > 0
                || topics.stableOffsets(Set.of(LedgerTopic.of(applicationId))).containsValue(0L);
    }

    public History history() {
        return history;
    }

    public List<Copy> copies() {
        return List.copyOf(copies);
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
                        .map(origin -> !history.isInternal(origin)
                                && (inputs.repeats(origin, false)
                                        || (origin.history() > savepoint.orElse(Rewind.NO_ENTRY)
                                                && !history.isUndone(origin))))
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

    /** Notes what a replay into some topics needs. */
    public static void needToReplay(Preflight check, Set<String> sources) {
        String ledger = LedgerTopic.of(check.application().id()).topic();
        String deployment = DeploymentTopic.nameFor(check.application().id());
        check.needWriter();
        sources.forEach(source -> check.need(source, WRITE));
        check.need(ledger, READ, WRITE);
        if (check.presenceOf(ledger) == Preflight.Presence.ABSENT) {
            check.need(ledger, CREATE);
        }
        check.need(deployment, READ, WRITE);
        if (check.presenceOf(deployment) == Preflight.Presence.ABSENT) {
            check.need(deployment, CREATE);
        }
    }

    /** Adds the entry of a replayed record to a transaction. */
    public void appendCopy(TransactionalWriter writer, HashCode inputId, Origin origin, long position) {
        long lastRewind = history.rewindBefore(position);
        byte[] suffix = history.isInternal(origin) && lastRewind >= 0 ? Longs.toByteArray(lastRewind) : new byte[0];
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
                        origin.history(),
                        position));
    }

    private static void append(TransactionalWriter writer, String applicationId, byte[] key, List<Object> fields) {
        writer.append(
                LedgerTopic.of(applicationId), Clock.system().nowMs(), key, toBytes(fields), LogRecord.NO_HEADERS);
    }

    private static byte[] toBytes(List<Object> fields) {
        return Joiner.on(' ').join(fields).getBytes(UTF_8);
    }
}
