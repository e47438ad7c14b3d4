package io.streamwright.reset.stopped;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.primitives.Longs;
import io.streamwright.log.LogClient;
import io.streamwright.log.LogRecord;
import io.streamwright.log.TransactionalWriter;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.log.client.DeadLetterHeaders;
import io.streamwright.log.client.TopicCreation;
import io.streamwright.runtime.deployment.Deployment;
import io.streamwright.runtime.deployment.DeploymentTopic;
import io.streamwright.runtime.deployment.LedgerTopic;
import io.streamwright.runtime.deployment.RecordedTopics;
import io.streamwright.runtime.deployment.Requests;
import io.streamwright.task.replay.ReplayTopic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;

/**
 * What commands have done to an application. They append to it in the {@link DeploymentTopic}, and never delete an entry. Immutable.
 *
 * <p><b>Rule:</b> work counts until a {@link Rewind} undoes it. Positions order all events. That of an entry follows from its offset,
 * and that of a dead letter from the end offset when its instance started; no instance runs during a rewind. If one runs
 * during a savepoint, its dead letters behind the {@link OutputEnds} come after that. All commands
 * write under one transactional id, so one that opens its writer before it reads commits only if nothing was added meanwhile.
 *
 * <p>Release 43e9629b kept such entries in the {@link LedgerTopic}. They come first, with their offsets there as positions, and the
 * first command that appends imports them. A value has fields with a space between them:
 *
 * <ul>
 *   <li>{@code begin TOPIC_ID}, with the id of the deployment topic.
 *   <li>{@code savepoint CREATED_MS}, and {@code running} with the {@link OutputEnds} if instances ran.
 *   <li>{@code rewind BACK_TO REPEATS_INTERNAL}, and {@code TOPIC PARTITION TOPIC_ID START END} for each range.
 *   <li>{@code grown TOPIC TOPIC_ID FORMER_COUNT IS_HASHED END_OFFSET...}, for a {@link GrownInput}.
 *   <li>{@code intermediate TOPIC}, for an input whose records a rewind has skipped. It then counts as internal.
 *   <li>{@code topics TEXT}, the {@link RecordedTopics} before a rewind.
 *   <li>{@code ledger TOPIC_ID}, once the ledger has entries for single records.
 *   <li>{@code replays}, if the {@link ReplayTopic} exists from here until the next rewind.
 *   <li>{@code gap}, if entries are lost.
 *   <li>{@code former OFFSET TIME_MS VALUE} for each imported entry, and then {@code imported END_OFFSET}. Only those include {@code
 *       resetting TOPIC_ID}, for a deployment topic that a reset was about to delete.
 * </ul>
 */
public final class History {
    /** The position of offset 0 of the deployment topic, which is behind every offset of a ledger. */
    private static final long FIRST_POSITION = 1_000_000_000_000L;

    private static final String BEGIN = "begin";
    private static final String SAVEPOINT = "savepoint";
    private static final String INTERMEDIATE = "intermediate";
    private static final String TOPICS = "topics";
    private static final String LEDGER = "ledger";
    private static final String REPLAYS = Requests.REPLAYS;
    private static final String RUNNING = "running";
    private static final String GAP = "gap";
    private static final String FORMER = "former";
    private static final String IMPORTED = "imported";
    private static final String RESETTING = "resetting";
    private static final Set<String> FORMER_KINDS =
            Set.of(SAVEPOINT, Rewind.KIND, GrownInput.KIND, INTERMEDIATE, TOPICS, GAP, RESETTING);

    private final StoppedApplication application;
    private final String id;
    private final long end;
    private final NavigableMap<Long, Rewind> rewinds = new TreeMap<>();
    private final Map<Long, Long> savepointsByCreatedMs = new HashMap<>();
    private final NavigableMap<Long, OutputEnds> cuts = new TreeMap<>();
    private final Map<String, String> outputIds = new ConcurrentHashMap<>();
    private final NavigableMap<Long, Long> firstPositionsByTimeMs = new TreeMap<>();
    private final Map<String, Long> resetsByFormerId = new HashMap<>();
    private final List<GrownInput> grownInputs = new ArrayList<>();
    private final Set<String> intermediate;

    /** The entries that must precede any other that is appended. */
    private final List<List<Object>> unwritten = new ArrayList<>();

    private Optional<RecordedTopics> topics = Optional.empty();
    private Optional<String> ledgerId = Optional.empty();
    private long begin = Rewind.NO_ENTRY;
    private long formerEnd = Rewind.NO_ENTRY;
    private boolean hasWitness;
    private boolean hasGap;
    private long lastReplays = -1;

    History(StoppedApplication application, Set<String> moreIntermediate) {
        this.application = application;
        this.intermediate = new HashSet<>(moreIntermediate);
        this.id = application.deploymentId();
        Deployment deployment = DeploymentTopic.of(application.log(), application.id(), record -> {
            if (DeploymentTopic.isWitness(record)) {
                hasWitness = record.value() != null;
            } else if (!Requests.includes(record)) {
                add(FIRST_POSITION + record.offset(), record.timestamp(), fieldsOf(record));
            }
        });
        this.end = FIRST_POSITION
                + Math.max(0, DeploymentTopic.highWatermark(application.log().topics(), application.id()));
        boolean isIntact = readLedger(deployment)
                && (end == FIRST_POSITION || hasStart(DeploymentTopic.partitionOf(application.id())));
        if (!isIntact && !hasGap) {
            hasGap = true;
            unwritten.add(List.of(GAP));
        }
    }

    /** Reads an application's history, which is empty if it is missing or the ACLs hide it. */
    public static History of(LogClient log, String applicationId) {
        return new History(new StoppedApplication(applicationId, log), Set.of());
    }

    /** Reads the history of what may be another user's application. */
    public static Optional<History> ifAllowed(LogClient log, String applicationId) {
        try {
            return Optional.of(of(log, applicationId));
        } catch (AuthorizationException refused) {
            return Optional.empty();
        }
    }

    static List<String> fieldsOf(LogRecord entry) {
        return Splitter.on(' ').splitToList(new String(requireNonNullElse(entry.value(), new byte[0]), UTF_8));
    }

    /** Returns whether an entry of the ledger belongs to the history, and not to a single record. */
    static boolean includes(List<String> fields) {
        return FORMER_KINDS.contains(fields.get(0));
    }

    private void add(long position, long timeMs, List<String> fields) {
        firstPositionsByTimeMs.merge(timeMs, position, Math::min);
        switch (fields.get(0)) {
            case BEGIN -> {
                begin = Math.min(begin, position);
                hasGap |= !mayBeSame(fields.get(1), id); // a copy has other offsets
            }
            case SAVEPOINT -> {
                savepointsByCreatedMs.put(Long.parseLong(fields.get(1)), position);
                if (fields.size() > 2) {
                    cuts.put(position, OutputEnds.fromFields(fields.subList(3, fields.size())));
                }
            }
            case Rewind.KIND -> rewinds.put(position, Rewind.fromFields(fields));
            case GrownInput.KIND -> grownInputs.add(GrownInput.fromFields(fields));
            case INTERMEDIATE -> intermediate.add(fields.get(1));
            case TOPICS ->
                topics = Optional.of(RecordedTopics.parse(String.join(" ", fields.subList(1, fields.size()))));
            case LEDGER -> ledgerId = Optional.of(fields.get(1));
            case REPLAYS -> lastReplays = position;
            case GAP -> hasGap = true;
            case FORMER ->
                add(Long.parseLong(fields.get(1)), Long.parseLong(fields.get(2)), fields.subList(3, fields.size()));
            case IMPORTED -> formerEnd = Long.parseLong(fields.get(1));
            case RESETTING -> fields.stream().skip(1).forEach(former -> resetsByFormerId.put(former, position));
            default ->
                throw new IllegalArgumentException("the history in topic " + topic() + " has the unknown entry \""
                        + fields.get(0) + "\". Use the version that wrote it");
        }
    }

    /** Prepares the import, unless that is done. Returns false if the ledger is not as the history has left it. */
    private boolean readLedger(Deployment deployment) {
        TopicPartition ledger = LedgerTopic.of(application.id());
        if (LedgerTopic.highWatermark(application.log().topics(), application.id()) == LedgerTopic.HIDDEN) {
            return true;
        }
        long endOffset = LedgerTopic.endOffset(application.log().topics(), application.id());
        boolean isImported = formerEnd != Rewind.NO_ENTRY;
        Optional<String> expected = isImported ? ledgerId : deployment.formerLedgerId();
        boolean exists = !application.partitionsOf(Set.of(ledger.topic())).isEmpty();
        String presentId = exists ? application.topicId(ledger.topic()) : "";
        // An earlier release may have rewound the application since, at no known position.
        boolean isInOrder = CommittedScan.scan(application.log(), ledger, endOffset, entry -> {
            List<String> fields = fieldsOf(entry);
            firstPositionsByTimeMs.merge(
                    entry.timestamp(), entry.offset() < formerEnd ? entry.offset() : end, Math::min);
            if (!includes(fields) && ledgerId.isEmpty()) {
                ledgerId = Optional.of(presentId);
                unwritten.add(List.of(LEDGER, presentId));
            } else if (includes(fields) && !isImported) {
                add(entry.offset(), entry.timestamp(), fields);
                unwritten.add(List.of(FORMER, entry.offset(), entry.timestamp(), String.join(" ", fields)));
            }
            return !fields.get(0).equals(Rewind.KIND)
                    || Rewind.fromFields(fields).equals(rewinds.get(entry.offset()));
        });
        if (!isImported) {
            formerEnd = endOffset;
            unwritten.add(List.of(IMPORTED, endOffset));
        }
        return isInOrder
                && (endOffset == 0 || hasStart(ledger))
                && expected.map(known -> exists && mayBeSame(known, presentId)).orElse(true);
    }

    /** Compaction loses no entry, and does not move the start offset. */
    private boolean hasStart(TopicPartition partition) {
        return application.log().topics().startOffsets(Set.of(partition)).containsValue(0L);
    }

    private static boolean mayBeSame(String topicId, String other) {
        return topicId.isEmpty() || other.isEmpty() || topicId.equals(other);
    }

    private String topic() {
        return DeploymentTopic.nameFor(application.id());
    }

    /** Returns the id of its topic; empty if there is none. Kafka's reset tool deletes that topic, and so begins another history. */
    public String id() {
        return id;
    }

    /** Returns the position of something that happens now. */
    public long end() {
        return end;
    }

    /** Returns a finding if the history is not whole. */
    public Optional<String> gap() {
        return hasGap
                ? Optional.of("the history of application " + application.id() + " has lost entries: topic " + topic()
                        + " or " + LedgerTopic.of(application.id()).topic()
                        + " was deleted, truncated or copied, or an earlier release has run a command without them")
                : Optional.empty();
    }

    /** Returns a finding unless this is the history that a dead letter names, and it is whole. */
    public Optional<String> doubtAbout(DeadLetterHeaders headers, String topic) {
        long formerReset = resetsByFormerId.getOrDefault(headers.text(DeadLetterHeaders.DEPLOYMENT), Rewind.NO_ENTRY);
        if (!isNamedBy(headers) && rewinds.higherKey(formerReset) == null) {
            return Optional.of("some records failed before topic " + topic()
                    + " was deleted with the history in it, as by Kafka's reset tool");
        }
        if (!isOrderedByCuts(headers, topic)) {
            return Optional.of(
                    "some dead letters do not show whether they precede a restored savepoint, which was taken while the application ran"
                            + " and does not have the end of topic " + topic);
        }
        return gap().or(() -> isOrdered(headers)
                ? Optional.empty()
                : Optional.of(
                        "some dead letters do not show whether they precede a restore or reset: an earlier release"
                                + " has run since, or the application lacked DESCRIBE on the topics " + application.id()
                                + "-streamwright-*"));
    }

    /** Asks before the replay of a dead letter that is {@linkplain #doubtAbout in doubt}. */
    public void askAbout(DeadLetterHeaders headers, String topic, Preflight check) {
        doubtAbout(headers, topic)
                .ifPresent(
                        doubt -> check.ask(
                                Question.LOST_HISTORY.answer(),
                                hasGap || isOrdered(headers) ? Set.of() : Set.of("unknown-history"),
                                doubt
                                        + ". Select only records that were neither replayed nor processed again, for example with --since. Then"));
    }

    private boolean isNamedBy(DeadLetterHeaders headers) {
        String named = headers.text(DeadLetterHeaders.DEPLOYMENT);
        return (named.isEmpty() || named.equals(id))
                && FIRST_POSITION + number(headers, DeadLetterHeaders.DEPLOYMENT_OFFSET) <= end;
    }

    /** Returns the position of a dead letter; the earliest possible one unless it {@link #isOrdered}. */
    public long positionOf(DeadLetterHeaders headers, TopicPartition partition, long offset) {
        long start = startOf(headers);
        return cuts.tailMap(start, true).descendingMap().entrySet().stream()
                .filter(cut -> cut.getValue()
                        .precedes(
                                partition, outputIds.computeIfAbsent(partition.topic(), application::topicId), offset))
                .map(cut -> cut.getKey() + 1)
                .findFirst()
                .orElse(start);
    }

    /** Returns false if the state has gone back to a cut within the dead letter's run, and that does not cover its topic. */
    private boolean isOrderedByCuts(DeadLetterHeaders headers, String topic) {
        long start = startOf(headers);
        Map<Long, OutputEnds> inRun = cuts.subMap(start, requireNonNullElse(rewinds.ceilingKey(start), start));
        return rewinds.values().stream()
                .flatMap(rewind -> Stream.ofNullable(inRun.get(rewind.backTo())))
                .allMatch(cut -> cut.topics().containsKey(topic));
    }

    /** Returns the position at which the instance of a dead letter started. */
    private long startOf(DeadLetterHeaders headers) {
        long position = FIRST_POSITION + number(headers, DeadLetterHeaders.DEPLOYMENT_OFFSET);
        return isNamedBy(headers) && position > begin ? position : number(headers, DeadLetterHeaders.HISTORY);
    }

    /** Returns false if a dead letter may be from before or after a rewind. */
    public boolean isOrdered(DeadLetterHeaders headers) {
        long position = startOf(headers);
        boolean isHidden = number(headers, DeadLetterHeaders.DEPLOYMENT_OFFSET) == LedgerTopic.HIDDEN
                || (position == LedgerTopic.HIDDEN && formerEnd > 0);
        // Release 43e9629b names only an offset of the ledger, which has stood still since the import.
        boolean mayBeLater = !hasWitness
                && headers.text(DeadLetterHeaders.DEPLOYMENT_OFFSET).isEmpty()
                && !headers.text(DeadLetterHeaders.APPLICATION).isEmpty()
                && Math.max(0, position) >= formerEnd;
        return rewinds.ceilingKey(position) == null || !(isHidden || mayBeLater);
    }

    private static long number(DeadLetterHeaders headers, String name) {
        return requireNonNullElse(Longs.tryParse(headers.text(name)), 0L);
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

    /** Returns whether a record is from a topic whose content a restore or reset replaces. */
    public boolean isInternal(Origin origin) {
        return isIntermediate(origin.partition().topic())
                || OwnTopics.isRepartition(application.id(), origin.partition().topic());
    }

    /** Returns the position of the last rewind below a position; -1 if there is none. */
    public long rewindBefore(long position) {
        return requireNonNullElse(rewinds.lowerKey(position), -1L);
    }

    public boolean hasRewindSince(Origin origin) {
        return rewinds.ceilingKey(origin.history()) != null;
    }

    /** Returns whether the work in which a record failed has been undone. */
    public boolean isUndone(Origin origin) {
        return isUndone(origin.history(), rewind -> rewind.repeats(origin, isInternal(origin)));
    }

    /** Returns whether the state has gone back to a savepoint before a position. */
    public boolean isUndone(long position) {
        return isUndone(position, rewind -> false);
    }

    /** Walks back from the present. A rewind can itself be undone, by the restore of a savepoint from before it. */
    public boolean isUndone(long position, Predicate<Rewind> repeats) {
        Map.Entry<Long, Rewind> last = rewinds.lastEntry();
        while (last != null && position <= last.getKey()) {
            Rewind rewind = last.getValue();
            if (position > rewind.backTo() || repeats.test(rewind)) {
                return true;
            }
            last = rewinds.lowerEntry(Math.min(last.getKey(), rewind.backTo()));
        }
        return false;
    }

    /** Returns the position of a savepoint's entry; empty for one of an earlier release or another log. */
    public Optional<Long> savepoint(long createdMs) {
        return Optional.ofNullable(savepointsByCreatedMs.get(createdMs));
    }

    /** Returns where the outputs ended at a savepoint, if it was taken while instances ran. */
    public Optional<OutputEnds> outputsAt(long createdMs) {
        return savepoint(createdMs).map(cuts::get);
    }

    /** Returns the position of a savepoint. Without its entry, the clocks of the commands tell. */
    public long positionOfSavepoint(long createdMs) {
        return savepoint(createdMs)
                .orElseGet(() -> firstPositionsByTimeMs.tailMap(createdMs, false).values().stream()
                        .reduce(Rewind.NO_ENTRY, Math::min));
    }

    /** Notes a savepoint, in a transaction of its own. Takes the {@code topic.} settings for a missing topic. */
    public static void noteSavepoint(
            TransactionalWriter writer,
            StoppedApplication application,
            Map<String, String> common,
            long createdMs,
            Optional<OutputEnds> ifRunning) {
        List<Object> entry = new ArrayList<>(List.of(SAVEPOINT, createdMs));
        ifRunning.ifPresent(ends -> {
            entry.add(RUNNING);
            entry.addAll(ends.toFields());
        });
        of(application.log(), application.id()).commit(writer, common, entry);
    }

    /** Returns whether the application's state includes a {@link ReplayTopic}. */
    public boolean hasReplays() {
        return lastReplays > rewindBefore(Rewind.NO_ENTRY);
    }

    /** Returns whether that topic exists, and the ACLs hide it. */
    public static boolean hidesReplays(Preflight check) {
        StoppedApplication application = check.application();
        return check.presenceOf(new ReplayTopic(application.id()).name()) == Preflight.Presence.HIDDEN
                && ifAllowed(application.log(), application.id())
                        .filter(History::hasReplays)
                        .isPresent();
    }

    /** Notes that topic before a replay writes to it, in a transaction of its own. */
    public void noteReplays(TransactionalWriter writer, Map<String, String> common) {
        if (!hasReplays()) {
            commit(writer, common, List.of(REPLAYS));
        }
    }

    /** Notes, behind the entry of a rewind, that it has restored that topic. */
    static void appendReplays(TransactionalWriter writer, String applicationId) {
        DeploymentTopic.appendToHistory(writer, applicationId, REPLAYS);
    }

    private void commit(TransactionalWriter writer, Map<String, String> common, List<Object> entry) {
        new TopicCreation(application.log().topics(), common)
                .createIfMissing(DeploymentTopic.specFor(application.id(), common));
        writer.begin();
        appendUnwritten(writer);
        append(writer, entry);
        StoppedApplication.commit(writer);
    }

    /** Begins what a command appends. */
    void appendUnwritten(TransactionalWriter writer) {
        if (begin == Rewind.NO_ENTRY) {
            append(writer, List.of(BEGIN, application.topicId(topic())));
            DeploymentTopic.appendWitness(writer, application.id());
        }
        unwritten.forEach(entry -> append(writer, entry));
    }

    public void appendSavepoint(TransactionalWriter writer, long createdMs) {
        append(writer, List.of(SAVEPOINT, createdMs));
    }

    void appendTopics(TransactionalWriter writer, RecordedTopics recorded) {
        if (!topics.equals(Optional.of(recorded))) {
            append(writer, List.of(TOPICS, recorded.toText()));
        }
    }

    static void appendRewind(TransactionalWriter writer, String applicationId, Rewind rewind) {
        DeploymentTopic.appendToHistory(writer, applicationId, Joiner.on(' ').join(rewind.toFields()));
    }

    void appendIntermediate(TransactionalWriter writer, String topic) {
        append(writer, List.of(INTERMEDIATE, topic));
    }

    void append(TransactionalWriter writer, List<Object> fields) {
        DeploymentTopic.appendToHistory(writer, application.id(), Joiner.on(' ').join(fields));
    }
}
