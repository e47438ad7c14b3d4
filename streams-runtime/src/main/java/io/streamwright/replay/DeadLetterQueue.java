package io.streamwright.replay;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import com.google.common.collect.TreeMultiset;
import com.google.common.primitives.Ints;
import io.streamwright.StreamsConfig;
import io.streamwright.change.command.ApplicationLog;
import io.streamwright.change.command.Inventory;
import io.streamwright.change.command.OwnTopics;
import io.streamwright.change.command.Preflight;
import io.streamwright.change.command.Question;
import io.streamwright.change.replay.DigestTable;
import io.streamwright.change.replay.Replay;
import io.streamwright.change.replay.ReplayState;
import io.streamwright.change.replay.ReplayTopic;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.log.LogRecord;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogProvider;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.TopicCreation;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.loop.Clock;
import io.streamwright.replay.DeadLetter.Status;
import io.streamwright.topology.SinkDefinition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The dead letter topic of one application. Immutable.
 *
 * <p>A replay writes the input record to the topic {@code <application.id>-streamwright-replays-changelog}. The task that skipped it,
 * or to which a rescale has moved its key, takes it from there. No record is replayed twice, whatever the filters and however often
 * the replay is interrupted, and no other application sees it.
 * {@link DeadLetter.Status} lists the dead letters that a replay leaves out.
 *
 * <h2>Tables</h2>
 *
 * <p>To find later records of a row's key, the command and the task each read the topic from the row's offset on. After
 * a replay into a table that is loaded from its source topic, other instances load their copies of the table again. If
 * records have been deleted from that topic, those instances keep their rows instead, and warn that they lack the
 * replayed ones.
 *
 * <p>A replay repairs a skipped update of a table in an aggregation, if any step has failed from the nearest stores before it up to its
 * adder, and in a foreign-key join behind one of its topics. Any other store needs a rebuild.
 *
 * <p>An aggregation has no note of a skipped update if it has no changelog, if the ACLs deny the topic of notes, or if the skip left none,
 * as in Kafka Streams. Nor has it for a step before its repartition topic if its rows come, without a store between, from a
 * transformer with stores or a join whose sides derive from one table. Its row's next update then subtracts a value that was never added. A
 * replay makes up for that if the dead letter has both values, but comes after the later updates. A map or set must then be rebuilt. A note
 * behind the topic is found by the bytes of the value, so the grouping's serde must write equal values alike.
 *
 * <p>A row is {@code UNORDERED} if its topic has deleted the record, or if {@code toTable} follows a repartition or merge. After a rescale, a
 * row whose key has moved to another partition is {@code UNORDERED} too, if compaction may have removed a later tombstone of that key.
 *
 * <h2>Edits</h2>
 *
 * <p>A record is {@code SUPERSEDED} if its key was erased, or its row was changed by {@code put}, {@code fill} or {@code delete}.
 * {@code eraseIf} covers only the keys that the savepoint had, and {@code replay} warns of that. A record is {@code UNORDERED} after a
 * {@code transform} or {@code rekey} that concerns it, and after an edit of a table that derives from its table. If a replay had already
 * queued the record, an edit of its repartition topic converts it too.
 *
 * <p>So that a replay undoes no edit, the state keeps hashes of the last 500 edited keys of each store and of the last
 * 4,000 erased keys, or half as many with schema ids. Records from before older edits are {@code UNORDERED}, as are
 * those whose key differs from an edited one only in its schema id. A reset removes
 * these hashes, and the notes of rebuilds. {@code replay} then warns about the dead letters from before.
 *
 * <p>An erasure is compared with the record's own key. A store behind a repartition or of your processor may take its
 * key from the value, so the task names such stores when it replays a record from before an erasure.
 *
 * <h2>Memory</h2>
 *
 * <p>The heap of the commands and of an instance does not grow with the number of replays. Beyond some ten thousand,
 * their ids move to files in {@code java.io.tmpdir}, which need up to 400 bytes for each.
 */
public final class DeadLetterQueue {
    static final String UNORDERED_ROWS = Question.UNORDERED_ROWS.answer();

    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterQueue.class);
    private static final int RECORDS_PER_TRANSACTION = 1_000;
    private static final int TRANSACTION_BYTES = 8 << 20;

    /** More than the topic of replays adds to a record. */
    private static final int ENTRY_BYTES = 1_024;

    /** The default of {@code max.message.bytes}. */
    private static final int USUAL_MAX_BYTES = 1_048_588;

    private final StreamsConfig settings;
    private final BiFunction<String, Map<String, ?>, EngineLog> logs;
    private final String topic;
    private final Consumer<String> progress;
    private final Consumer<String> warnings;
    private final Set<String> accepted;

    DeadLetterQueue(
            StreamsConfig settings,
            BiFunction<String, Map<String, ?>, EngineLog> logs,
            Consumer<String> progress,
            Consumer<String> warnings,
            Set<String> accepted) {
        settings.checkApplicationId();
        String name = settings.getString(StreamsConfig.ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME_CONFIG);
        if (name == null) {
            throw new ConfigException(
                    "name the dead letter topic in " + StreamsConfig.ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME_CONFIG);
        }
        this.settings = settings;
        this.logs = logs;
        this.topic = name;
        this.progress = progress;
        this.warnings = warnings;
        this.accepted = Set.copyOf(accepted);
    }

    /**
     * Selects an application's dead letters.
     *
     * @param settings the application's: {@code application.id}, {@code bootstrap.servers}, {@code
     *     errors.dead.letter.queue.topic.name} and client settings
     */
    public static DeadLetterQueue of(Map<?, ?> settings) {
        var config = new StreamsConfig(settings);
        BiFunction<String, Map<String, ?>, EngineLog> existing = (address, clients) -> {
            ApplicationLog.requireLog(config, "found");
            return LogProviders.open(address, clients);
        };
        return new DeadLetterQueue(config, existing, LOG::info, LOG::warn, Set.of());
    }

    /** Like {@link #of(Map)}, for a test that injects faults with a {@code FaultyLog}. */
    public static DeadLetterQueue of(Map<?, ?> settings, LogProvider provider) {
        return new DeadLetterQueue(new StreamsConfig(settings), provider::open, LOG::info, LOG::warn, Set.of());
    }

    /** Returns a copy that reports its progress in lines of text, instead of logging it. */
    public DeadLetterQueue withProgress(Consumer<String> listener) {
        return new DeadLetterQueue(settings, logs, listener, warnings, accepted);
    }

    /** Returns a copy that reports the dead letters that a replay leaves out and the work that it repeats, instead of logging that. */
    public DeadLetterQueue withWarnings(Consumer<String> listener) {
        return new DeadLetterQueue(settings, logs, progress, listener, accepted);
    }

    /** Returns a copy that accepts what a refusal has said, by the name that it gives for {@code --accept}. */
    public DeadLetterQueue accepting(String name) {
        return new DeadLetterQueue(settings, logs, progress, warnings, Sets.union(accepted, Set.of(name)));
    }

    /** Passes all dead letters to a visitor, partition by partition. The application may run, or be retired. */
    public void forEach(Consumer<DeadLetter> visitor) {
        try (ApplicationLog application = open().acceptingRetired(true)) {
            application.noteOnRole().ifPresent(progress);
            var scan = new DeadLetterScan(
                    application,
                    application.writtenFor(topic, settings),
                    accepted.contains(UNORDERED_ROWS),
                    /* isExact= */ false);
            Set<String> doubts = new TreeSet<>();
            scan.forEach((deadLetter, input) -> {
                input.flatMap(_ -> scan.history().doubtAbout(deadLetter.headers(), scan.topic()))
                        .ifPresent(doubts::add);
                visitor.accept(deadLetter);
            });
            doubts.forEach(warnings);
        }
    }

    /** Returns how many records {@link #replay} would write, with its checks and warnings. */
    public long countReplayable(Predicate<DeadLetter> filter) {
        try (ApplicationLog application = open()) {
            application.requireWholeState();
            return check(
                            application,
                            new DeadLetterScan(
                                    application,
                                    application.writtenFor(topic, settings),
                                    accepted.contains(UNORDERED_ROWS),
                                    /* isExact= */ false),
                            filter)
                    .size();
        }
    }

    /**
     * Replays the waiting dead letters that a filter accepts, and returns the number of records written. The application may run.
     *
     * @throws ProducerFencedException if another replay, a savepoint, a restore or a reset has begun; it can be repeated
     * @throws UnknownTopicOrPartitionException if the application does not read the partition of one; nothing was written
     */
    public long replay(Predicate<DeadLetter> filter) {
        try (ApplicationLog application = open()) {
            // The writer would fence a running reset or restore.
            application.requireWholeState();
            // Opening the writer decides the last transaction of any other replay, so it precedes reading its entries.
            try (TransactionalWriter writer = application.openWriter()) {
                application.requireWholeState();
                return replay(application, writer, filter);
            }
        } catch (ApiException failure) {
            throw ApplicationLog.explainIfFenced(
                    failure,
                    "the replay has stopped, because another command has begun for this application."
                            + " Run it again afterwards; no record is replayed twice");
        }
    }

    private long replay(ApplicationLog application, TransactionalWriter writer, Predicate<DeadLetter> filter) {
        var scan = new DeadLetterScan(
                application,
                application.writtenFor(topic, settings),
                accepted.contains(UNORDERED_ROWS),
                /* isExact= */ true);
        Multiset<TopicPartition> sources = check(application, scan, filter);
        if (sources.isEmpty()) {
            return 0;
        }
        Map<String, String> common = scan.history()
                .image()
                .deployment()
                .topics()
                .map(recorded -> recorded.commonWith(settings))
                .orElse(settings.topicSettings());
        var replays = new ReplayTopic(application.id());
        LogAdmin topics = application.log().topics();
        topics.replicateLike(() -> Inventory.topicsOf(sources.elementSet()));
        new TopicCreation(topics, common).createIfMissing(specOf(replays, topics, common, sources.elementSet()));
        // Brokers tell the ACLs only of topics that exist.
        var ofNewTopic = new Preflight(application, accepted, IllegalArgumentException::new);
        ofNewTopic.needToReplay(Set.of());
        ofNewTopic.conclude();
        // A broker may not have listed a new topic yet.
        if (!scan.hasSeenReplays()
                && !topics.endOffsets(Set.of(replays.partition())).containsValue(0L)) {
            throw new ProducerFencedException("topic " + replays.name() + " has entries that were not read");
        }
        var batch =
                new Batch(writer, replays, written -> progress.accept("replayed " + written + " of " + sources.size()));
        scan.history().noteReplays(writer, common);
        Predicate<DeadLetter> selected = filter.and(
                        deadLetter -> scan.changes().lostReaderOf(deadLetter).isEmpty())
                .and(scan.firstOfEachRecord());
        scan.forEach((deadLetter, input) -> {
            if (input.isPresent() && selected.test(deadLetter)) {
                batch.add(scan.replayOf(deadLetter, input.get()));
            }
        });
        batch.commit();
        return batch.written;
    }

    /** Gives the topic room for the records of sources that take larger ones than usual. */
    private static TopicSpec specOf(
            ReplayTopic replays, LogAdmin topics, Map<String, String> common, Set<TopicPartition> sources) {
        Map<String, String> config = new HashMap<>(
                DeploymentTopic.specFor(replays.applicationId(), common).config());
        Stream<Map<String, String>> ofSources = Sets.intersection(Inventory.topicsOf(sources), topics.names()).stream()
                .flatMap(source -> topics.describe(source).stream())
                .map(TopicSpec::config);
        Stream.concat(Stream.of(common), ofSources)
                .flatMap(each -> Stream.ofNullable(each.get(TopicConfig.MAX_MESSAGE_BYTES_CONFIG)))
                .mapToLong(Long::parseLong)
                .filter(bytes -> bytes > USUAL_MAX_BYTES)
                .max()
                .ifPresent(bytes -> config.put(
                        TopicConfig.MAX_MESSAGE_BYTES_CONFIG, String.valueOf(Ints.saturatedCast(bytes + ENTRY_BYTES))));
        return new TopicSpec(replays.name(), 1, config);
    }

    /** Returns the partitions of the records to replay. */
    private Multiset<TopicPartition> check(
            ApplicationLog application, DeadLetterScan scan, Predicate<DeadLetter> filter) {
        var check = new Preflight(application, accepted, IllegalArgumentException::new);
        Set<TopicPartition> read = application.offsets().keySet();
        Set<String> ofStores = new TreeSet<>();
        Set<TopicPartition> foreign = new HashSet<>();
        Multiset<TopicPartition> sources = HashMultiset.create();
        Multiset<Status> leftOut = EnumMultiset.create(Status.class);
        Multiset<String> unread = TreeMultiset.create();
        var withEffects = new DigestTable();
        Predicate<DeadLetter> isFirst = scan.firstOfEachRecord();
        scan.forEach((deadLetter, input) -> {
            if (deadLetter.status() == Status.REPLAYED || !filter.test(deadLetter)) {
                return;
            }
            // A skipped record has committed an offset. That reveals a mistyped id, and the owner of an unnamed dead
            // letter.
            if (!deadLetter.application().equals(application.id()) && (input.isPresent() || read.isEmpty())) {
                deadLetter.source().filter(source -> !read.contains(source)).ifPresent(foreign::add);
            }
            Optional<String> lostReader = input.flatMap(_ -> scan.changes().lostReaderOf(deadLetter));
            if (lostReader.isPresent()) {
                unread.add(lostReader.get());
                return;
            }
            ofStores.addAll(scan.changes().warningsAbout(deadLetter));
            if (input.isEmpty()) {
                leftOut.add(deadLetter.status());
                return;
            }
            if (isFirst.test(deadLetter)) {
                sources.add(deadLetter.source().orElseThrow());
            }
            scan.history().askAbout(deadLetter.headers(), scan.topic(), check);
            if (deadLetter.mayHaveEffects()) {
                withEffects.put(deadLetter.inputId(), 0);
            }
        });
        if (!foreign.isEmpty()) {
            throw new UnknownTopicOrPartitionException("some dead letters are from " + foreign + ", which application "
                    + application.id() + " does not read. Select the others, for example with --source-topic");
        }
        Set<String> topics =
                sources.elementSet().stream().map(TopicPartition::topic).collect(Collectors.toSet());

        if (!topics.isEmpty()) {
            check.needToReplay(topics);
            String replays = new ReplayTopic(application.id()).name();
            if (scan.history().hasReplays() && check.presenceOf(replays) == Preflight.Presence.ABSENT) {
                check.ask(
                        Question.LOST_HISTORY,
                        "topic " + replays
                                + " was deleted, so records that were replayed seem to wait. Select only the others, for example with --since. Then");
            }
        }
        check.conclude();
        Set<TopicPartition> missing = Sets.difference(sources.elementSet(), application.partitionsOf(topics));
        if (!missing.isEmpty()) {
            throw new UnknownTopicOrPartitionException("some dead letters are from " + missing + ", which do not exist."
                    + " After a reset, start the application first. Otherwise select the others with --source-topic");
        }
        leftOut.forEachEntry(
                (status, count) -> warnings.accept(count + " left out as " + status + ": " + status.reason()));
        unread.forEachEntry((reason, count) -> warnings.accept(count + " left out, because " + reason));
        if (withEffects.size() > 0) {
            warnings.accept(withEffects.size()
                    + " of the records may have left effects, such as store writes or output, which a replay repeats."
                    + " That holds for a late record, for an asynchronous call itself, and if only a step was skipped");
        }
        ofStores.forEach(warnings);
        return sources;
    }

    /** Omits the application id, which would claim the directory of an embedded log. */
    private ApplicationLog open() {

        return ApplicationLog.open(
                settings,
                (address, clients) -> logs.apply(
                        address, Maps.filterKeys(clients, name -> !name.equals(StreamsConfig.APPLICATION_ID_CONFIG))));
    }

    /** Collects records before their transaction begins, so that a long scan cannot make it time out. */
    private static final class Batch {
        private final TransactionalWriter writer;
        private final ReplayTopic topic;
        private final LongConsumer onCommit;
        private final List<Replay> replays = new ArrayList<>();
        private long bytes;
        private long written;

        Batch(TransactionalWriter writer, ReplayTopic topic, LongConsumer onCommit) {
            this.writer = writer;
            this.topic = topic;
            this.onCommit = onCommit;
        }

        void add(Replay replay) {
            if (replays.size() == RECORDS_PER_TRANSACTION || bytes >= TRANSACTION_BYTES) {
                commit();
            }
            replays.add(replay);
            bytes += replay.sizeBytes();
        }

        void commit() {
            writer.begin();
            replays.forEach(this::append);
            ApplicationLog.commit(writer);
            written += replays.size();
            replays.clear();
            bytes = 0;
            onCommit.accept(written);
        }

        private void append(Replay replay) {
            String source = replay.source().topic();
            boolean isInternal = OwnTopics.isRepartition(topic.applicationId(), source);
            byte[] entry = topic.encode(replay, isInternal);
            if (isInternal && source.endsWith(SinkDefinition.TOPIC_SUFFIX)) {
                // A database takes each offset of this topic once, so the record needs a new one.
                LogRecord record = replay.record();
                writer.append(replay.input(), record.timestamp(), record.key(), record.value(), record.headers());
                entry = ReplayTopic.encode(ReplayState.APPLIED);
            }
            writer.append(
                    topic.partition(), Clock.system().nowMs(), replay.id().asBytes(), entry, LogRecord.NO_HEADERS);
        }
    }
}
