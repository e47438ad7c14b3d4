package io.streamwright.replay;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import com.google.common.hash.HashCode;
import io.streamwright.StreamsConfig;
import io.streamwright.log.KeyPartitioner;
import io.streamwright.log.LogClient;
import io.streamwright.log.LogRecord;
import io.streamwright.log.Logs;
import io.streamwright.log.TransactionalWriter;
import io.streamwright.log.client.TopicCreation;
import io.streamwright.replay.DeadLetter.Status;
import io.streamwright.reset.stopped.GrownInput;
import io.streamwright.reset.stopped.History;
import io.streamwright.reset.stopped.Origin;
import io.streamwright.reset.stopped.Preflight;
import io.streamwright.reset.stopped.Question;
import io.streamwright.reset.stopped.ReplayLedger;
import io.streamwright.reset.stopped.StoppedApplication;
import io.streamwright.runtime.deployment.DeploymentTopic;
import io.streamwright.runtime.deployment.LedgerTopic;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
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
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The dead letter topic of one application. Immutable.
 *
 * <p>A replay appends the input record to the partition that it came from, or to which a rescale has moved its key.
 * In the same transaction it notes that in the topic
 * {@code <application.id>-streamwright-replayed}, so no record is replayed twice, whatever the filters and however often it is
 * interrupted. The whole topology then processes the record again, and so does any other reader of that topic.
 * {@link DeadLetter.Status} lists the dead letters that a replay leaves out.
 */
public final class DeadLetterQueue {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterQueue.class);
    private static final int RECORDS_PER_TRANSACTION = 1_000;
    private static final int TRANSACTION_BYTES = 8 << 20;

    private final StreamsConfig settings;
    private final BiFunction<String, Map<String, ?>, LogClient> logs;
    private final String topic;
    private final Consumer<String> progress;
    private final Consumer<String> warnings;
    private final Set<String> accepted;

    DeadLetterQueue(
            StreamsConfig settings,
            BiFunction<String, Map<String, ?>, LogClient> logs,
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
        return new DeadLetterQueue(new StreamsConfig(settings), Logs::open, LOG::info, LOG::warn, Set.of());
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

    /** Passes all dead letters to a visitor, partition by partition. The application may run. */
    public void forEach(Consumer<DeadLetter> visitor) {
        try (StoppedApplication application = open()) {
            var scan = new DeadLetterScan(application, topic);
            Set<String> doubts = new TreeSet<>();
            scan.forEach((deadLetter, input) -> {
                input.flatMap(any -> scan.ledger().history().doubtAbout(deadLetter.headers()))
                        .ifPresent(doubts::add);
                visitor.accept(deadLetter);
            });
            doubts.forEach(warnings);
        }
    }

    /** Returns how many records {@link #replay} would write, with its checks and warnings. */
    public long countReplayable(Predicate<DeadLetter> filter) {
        try (StoppedApplication application = open()) {
            application.requireWholeState();
            return check(application, new DeadLetterScan(application, topic), filter);
        }
    }

    /**
     * Replays the waiting dead letters that a filter accepts, and returns the number of records written. The application may run.
     *
     * @throws ProducerFencedException if another replay, a savepoint, a restore or a reset has begun; it can be repeated
     * @throws UnknownTopicOrPartitionException if the application does not read the partition of one; nothing was written
     */
    public long replay(Predicate<DeadLetter> filter) {
        try (StoppedApplication application = open()) {
            // The writer would fence a running reset or restore.
            application.requireWholeState();
            // Opening the writer decides the last transaction of any other replay, so it precedes reading the ledger.
            try (TransactionalWriter writer = application.openWriter()) {
                application.requireWholeState();
                return replay(application, writer, filter);
            }
        } catch (ApiException failure) {
            throw StoppedApplication.explainIfFenced(
                    failure,
                    "the replay has stopped, because another command has begun for this application."
                            + " Run it again afterwards; no record is replayed twice");
        }
    }

    private long replay(StoppedApplication application, TransactionalWriter writer, Predicate<DeadLetter> filter) {
        var scan = new DeadLetterScan(application, topic);
        long total = check(application, scan, filter);
        if (total == 0) {
            return 0;
        }
        Map<String, String> common = DeploymentTopic.of(application.log(), application.id())
                .topics()
                .map(recorded -> recorded.commonWith(settings))
                .orElse(settings.topicSettings());
        new TopicCreation(application.log().topics(), common)
                .createIfMissing(LedgerTopic.specFor(application.id(), common));
        if (!scan.ledger().isCurrent(application.log().topics())) {
            throw new ProducerFencedException("the replay ledger has entries that were not read");
        }
        long position = History.noteLedger(writer, application, common).end();
        var batch = new Batch(
                writer,
                scan.ledger(),
                rescaledInputs(application, scan.ledger()),
                written -> progress.accept("replayed " + written + " of " + total));
        Predicate<DeadLetter> selected = filter.and(scan.firstOfEachRecord());
        scan.forEach((deadLetter, input) -> {
            if (input.isPresent() && selected.test(deadLetter)) {
                batch.add(new Copy(
                        input.get(),
                        deadLetter.inputId(),
                        deadLetter.origin(scan.ledger().history()),
                        position));
            }
        });
        batch.commit();
        return batch.written;
    }

    /** Returns the number of records to replay. */
    private long check(StoppedApplication application, DeadLetterScan scan, Predicate<DeadLetter> filter) {
        var check = new Preflight(application, accepted, IllegalArgumentException::new);
        Set<TopicPartition> read = application.offsets().keySet();
        Set<TopicPartition> foreign = new HashSet<>();
        Multiset<TopicPartition> sources = HashMultiset.create();
        Multiset<Status> leftOut = EnumMultiset.create(Status.class);
        Set<HashCode> withEffects = new HashSet<>();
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
            if (input.isEmpty()) {
                leftOut.add(deadLetter.status());
                return;
            }
            if (isFirst.test(deadLetter)) {
                sources.add(deadLetter.source().orElseThrow());
            }
            scan.ledger().history().askAbout(deadLetter.headers(), check);
            if (deadLetter.mayHaveEffects()) {
                withEffects.add(deadLetter.inputId());
            }
        });
        if (!foreign.isEmpty()) {
            throw new UnknownTopicOrPartitionException("some dead letters are from " + foreign + ", which application "
                    + application.id() + " does not read. Select the others, for example with --source-topic");
        }
        Set<String> topics =
                sources.elementSet().stream().map(TopicPartition::topic).collect(Collectors.toSet());

        if (!topics.isEmpty()) {
            ReplayLedger.needToReplay(check, topics);
            topics.stream()
                    .flatMap(source -> scan.otherApplications(source).stream())
                    .distinct()
                    .flatMap(other -> History.ifAllowed(application.log(), other).flatMap(History::gap).stream())
                    .forEach(gap ->
                            check.ask(Question.LOST_HISTORY, gap + ". If it has replayed none of these records"));
        }
        check.conclude();
        Set<TopicPartition> missing = Sets.difference(sources.elementSet(), application.partitionsOf(topics));
        if (!missing.isEmpty()) {
            throw new UnknownTopicOrPartitionException("some dead letters are from " + missing + ", which do not exist."
                    + " After a reset, start the application first. Otherwise select the others with --source-topic");
        }
        check.warnings().forEach(warnings);
        leftOut.forEachEntry(
                (status, count) -> warnings.accept(count + " left out as " + status + ": " + status.reason()));
        if (!withEffects.isEmpty()) {
            warnings.accept(withEffects.size()
                    + " of the records may have left effects, such as store writes or output, which a replay repeats."
                    + " errors.skip.scope=record prevents that, except for a late record, and for an asynchronous call"
                    + " and the steps before it");
        }
        warnOfOtherReaders(application, scan, topics);
        return sources.size();
    }

    private void warnOfOtherReaders(StoppedApplication application, DeadLetterScan scan, Set<String> topics) {
        StoppedApplication.Readers found = application.otherReaders(topics);
        Set<String> readers = new TreeSet<>(found.topicsByGroup().keySet());
        if (!found.isComplete()) {
            warnings.accept("the ACLs hide which other groups get the replayed records a second time");
        }
        topics.forEach(source -> readers.addAll(scan.otherApplications(source)));
        if (!readers.isEmpty()) {
            warnings.accept("groups " + readers + " read the same topics, and get the replayed records a second time");
        }
    }

    /** Returns the partition counts of the topics whose keys a rescale has moved with the default partitioner. */
    private static Map<String, Integer> rescaledInputs(StoppedApplication application, ReplayLedger ledger) {
        Stream<String> ofStores = DeploymentTopic.recordsOf(application.log(), application.id()).values().stream()
                .flatMap(store -> Maps.filterValues(store.grown(), isHashed -> isHashed).keySet().stream());
        Stream<String> beforeResets = ledger.history().grownInputs().stream()
                .filter(grown -> grown.isHashed() && grown.appliesTo(application))
                .map(GrownInput::topic);
        return application
                .log()
                .topics()
                .partitionCounts(Stream.concat(ofStores, beforeResets).collect(Collectors.toSet()));
    }

    /** Omits the application id, which would claim the directory of an embedded log. */
    private StoppedApplication open() {
        StoppedApplication.requireLog(settings, "found");
        return StoppedApplication.open(
                settings,
                (address, clients) -> logs.apply(
                        address, Maps.filterKeys(clients, name -> !name.equals(StreamsConfig.APPLICATION_ID_CONFIG))));
    }

    private record Copy(LogRecord record, HashCode inputId, Origin origin, long position) {}

    /** Collects records before their transaction begins, so that a long scan cannot make it time out. */
    private static final class Batch {
        private final TransactionalWriter writer;
        private final ReplayLedger ledger;
        private final Map<String, Integer> rescaled;
        private final LongConsumer onCommit;
        private final List<Copy> copies = new ArrayList<>();
        private long bytes;
        private long written;

        Batch(TransactionalWriter writer, ReplayLedger ledger, Map<String, Integer> rescaled, LongConsumer onCommit) {
            this.writer = writer;
            this.ledger = ledger;
            this.rescaled = rescaled;
            this.onCommit = onCommit;
        }

        void add(Copy copy) {
            if (copies.size() == RECORDS_PER_TRANSACTION || bytes >= TRANSACTION_BYTES) {
                commit();
            }
            copies.add(copy);
            byte[] value = copy.record.value();
            bytes += value == null ? 0 : value.length;
        }

        void commit() {
            writer.begin();
            for (Copy copy : copies) {
                LogRecord record = copy.record;
                writer.append(targetOf(copy), record.timestamp(), record.key(), record.value(), record.headers());
                ledger.appendCopy(writer, copy.inputId, copy.origin, copy.position);
            }
            StoppedApplication.commit(writer);
            written += copies.size();
            copies.clear();
            bytes = 0;
            onCommit.accept(written);
        }

        /** Returns the partition in which a record meets its state. */
        private TopicPartition targetOf(Copy copy) {
            TopicPartition source = copy.origin.partition();
            Integer partitions = rescaled.get(source.topic());
            byte[] key = copy.record.key();
            return partitions == null || key == null
                    ? source
                    : new TopicPartition(source.topic(), KeyPartitioner.partition(key, partitions));
        }
    }
}
