package io.streamwright.reset.stopped;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.hash.HashCode;
import com.google.common.primitives.Bytes;
import com.google.common.primitives.Longs;
import io.streamwright.log.LogClient;
import io.streamwright.log.LogRecord;
import io.streamwright.log.LogTopics;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TransactionalWriter;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.log.client.TopicCreation;
import io.streamwright.loop.Causes;
import io.streamwright.loop.Clock;
import io.streamwright.runtime.deployment.DeploymentTopic;
import io.streamwright.runtime.deployment.LedgerId;
import io.streamwright.runtime.deployment.LedgerTopic;
import io.streamwright.runtime.deployment.RecordedTopics;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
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
 *   <li>{@code rewind BACK_TO REPEATS_INTERNAL}, and {@code TOPIC PARTITION TOPIC_ID START END} for each range, with such a key.
 *   <li>{@code grown TOPIC TOPIC_ID FORMER_COUNT IS_HASHED END_OFFSET...}, for a {@link GrownInput}. The key is the value.
 *   <li>{@code intermediate TOPIC}, for an input whose records a rewind has skipped. It then counts as internal. The key is the value.
 *   <li>{@code topics TEXT}, a copy of the {@link RecordedTopics} that outlasts a reset. The key is {@code topics}.
 *   <li>{@code gap}, if earlier entries are lost. A repair writes it, since it removes the {@link LedgerId}. The key is the value.
 *   <li>{@code resetting TOPIC_ID}, for the deployment topic that a reset is about to delete; ignored without an id. The key is the value.
 * </ul>
 */
public final class ReplayLedger {
    /** Accepts that replayed records count twice. No topic or store can have this name. */
    public static final String COUNTED_TWICE = "replayed records";

    /** Accepts that the ledger has lost entries. */
    public static final String LOST_HISTORY = "lost-history";

    private static final Logger LOG = LoggerFactory.getLogger(ReplayLedger.class);
    private static final String COPY = "copy";
    private static final String SAVEPOINT = "savepoint";
    private static final String TOPICS = "topics";
    private static final String INTERMEDIATE = "intermediate";
    private static final String GAP = "gap";
    private static final String RESETTING = "resetting";
    private static final int INPUT_ID_BYTES = 32;

    private final String applicationId;
    private final long endOffset;
    private final List<Copy> copies = new ArrayList<>();
    private final NavigableMap<Long, Rewind> rewinds = new TreeMap<>();
    private final Map<Long, Long> savepointsByCreatedMs = new HashMap<>();
    private final NavigableMap<Long, Long> firstOffsetsByTimeMs = new TreeMap<>();
    private final List<GrownInput> grownInputs = new ArrayList<>();
    private final Map<String, Long> resetsByDeploymentId = new HashMap<>();
    private final Set<String> intermediate;
    private Optional<RecordedTopics> topics = Optional.empty();
    private boolean hasGapEntry;

    /** A replayed record, at an offset of the ledger. Earlier releases did not record its origin. */
    public record Copy(long offset, HashCode inputId, Optional<Origin> origin) {}

    /** Reads an application's ledger, which is empty if it is missing or the ACLs hide it. */
    public ReplayLedger(LogClient log, String applicationId) {
        this(log, applicationId, Set.of());
    }

    ReplayLedger(LogClient log, String applicationId, Set<String> moreIntermediate) {
        this.intermediate = new HashSet<>(moreIntermediate);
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

        switch (fields.get(0)) {
            case GAP -> hasGapEntry = true;
            case RESETTING -> fields.stream().skip(1).forEach(id -> resetsByDeploymentId.put(id, entry.offset()));
            case TOPICS ->
                topics = Optional.of(RecordedTopics.parse(String.join(" ", fields.subList(1, fields.size()))));
            case INTERMEDIATE -> intermediate.add(fields.get(1));
            case GrownInput.KIND -> grownInputs.add(GrownInput.fromFields(fields));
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

    /** Returns a finding if entries are lost. Compaction loses none, and does not move the start offset. */
    public Optional<String> findGap(LogClient log) {
        TopicPartition ledger = LedgerTopic.of(applicationId);
        boolean isTruncated =
                endOffset > 0 && !log.topics().startOffsets(Set.of(ledger)).containsValue(0L);
        return hasGapEntry || isTruncated || LedgerId.hasChanged(log, applicationId)
                ? Optional.of(
                        "topic " + ledger.topic()
                                + " has lost entries: it was deleted, truncated or copied from another cluster,"
                                + " or lacks cleanup.policy=compact. Earlier replays, restores, resets and rescales may be unknown")
                : Optional.empty();
    }

    Optional<RecordedTopics> topics() {
        return topics;
    }

    public List<GrownInput> grownInputs() {
        return List.copyOf(grownInputs);
    }

    /** Returns whether a rewind has skipped records of an input, which were then written again. */
    public boolean isIntermediate(String topic) {
        return intermediate.contains(topic);
    }

    /** Returns whether the deployment topic with this id was deleted by a reset whose rewind is known. */
    public boolean hasResetOf(String deploymentId) {
        return rewinds.higherKey(resetsByDeploymentId.getOrDefault(deploymentId, Rewind.NO_ENTRY)) != null;
    }

    public List<Copy> copies() {
        return List.copyOf(copies);
    }

    /** Returns whether a record is from a topic whose content a restore or reset replaces. */
    public boolean isInternal(Origin origin) {
        return isIntermediate(origin.partition().topic())
                || OwnTopics.isRepartition(applicationId, origin.partition().topic());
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
        if (check.presenceOf(deployment) == Preflight.Presence.HIDDEN) {
            check.ask(
                    Preflight.HIDDEN_TOPICS,
                    "the ACLs hide topic " + deployment
                            + ", which says where a rescale has moved the keys. Grant READ on it. If the application was never rescaled");
        }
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

    static void appendTopics(TransactionalWriter writer, StoppedApplication application, RecordedTopics topics) {
        append(writer, application.id(), TOPICS.getBytes(UTF_8), List.of(TOPICS, topics.toText()));
    }

    static void appendGrowth(TransactionalWriter writer, StoppedApplication application, GrownInput grown) {
        append(writer, application.id(), toBytes(grown.toFields()), grown.toFields());
    }

    static void appendIntermediate(TransactionalWriter writer, StoppedApplication application, String topic) {
        append(writer, application.id(), toBytes(List.of(INTERMEDIATE, topic)), List.of(INTERMEDIATE, topic));
    }

    /** Notes the deployment topic that a reset is about to delete, if it has an id. */
    public static void appendReset(TransactionalWriter writer, StoppedApplication application) {
        String id = application.deploymentId();
        if (!id.isEmpty()) {
            append(writer, application.id(), toBytes(List.of(RESETTING, id)), List.of(RESETTING, id));
        }
    }

    static void appendGap(TransactionalWriter writer, StoppedApplication application) {
        append(writer, application.id(), GAP.getBytes(UTF_8), List.of(GAP));
    }

    public static void appendRewind(TransactionalWriter writer, StoppedApplication application, Rewind rewind) {
        append(writer, application.id(), unusedKey(application), rewind.toFields());
    }

    private static byte[] unusedKey(StoppedApplication application) {
        return Longs.toByteArray(LedgerTopic.endOffset(application.log().topics(), application.id()));
    }

    private static void append(TransactionalWriter writer, String applicationId, byte[] key, List<Object> fields) {
        writer.append(
                LedgerTopic.of(applicationId), Clock.system().nowMs(), key, toBytes(fields), LogRecord.NO_HEADERS);
    }

    private static byte[] toBytes(List<Object> fields) {
        return Joiner.on(' ').join(fields).getBytes(UTF_8);
    }

    /** Creates the ledger if it is missing. Returns false if the cluster refuses that, which must not prevent a savepoint. */
    public static boolean create(StoppedApplication application, Map<String, String> common) {
        TopicSpec topic = LedgerTopic.specFor(application.id(), common);
        try {
            new TopicCreation(application.log().topics(), common).createIfMissing(topic);
            return true;
        } catch (RetriableException outage) {
            throw outage;
        } catch (ApiException refused) {
            LOG.warn(
                    "topic {} cannot be created, so a replay will not know which dead letters a restore or reset has made void: {}",
                    topic.name(),
                    Causes.message(refused));
            return false;
        }
    }
}
