package io.streamwright.replay;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import com.google.common.hash.HashCode;
import io.streamwright.StreamsConfig;
import io.streamwright.assign.InternalTopicSettings;
import io.streamwright.assign.Subscription;
import io.streamwright.log.GroupMembership;
import io.streamwright.log.KeyPartitioner;
import io.streamwright.log.LogRecord;
import io.streamwright.log.Logs;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TransactionalWriter;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.loop.Clock;
import io.streamwright.reset.stopped.StoppedApplication;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigException;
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
 */
public final class DeadLetterQueue {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterQueue.class);
    private static final int RECORDS_PER_TRANSACTION = 1_000;
    private static final int TRANSACTION_BYTES = 8 << 20;

    private final StreamsConfig settings;
    private final String topic;
    private final Consumer<String> progress;

    private DeadLetterQueue(StreamsConfig settings, Consumer<String> progress) {
        settings.checkApplicationId();
        String name = settings.getString(StreamsConfig.ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME_CONFIG);
        if (name == null) {
            throw new ConfigException(
                    "name the dead letter topic in " + StreamsConfig.ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME_CONFIG);
        }
        this.settings = settings;
        this.topic = name;
        this.progress = progress;
    }

    /**
     * Selects an application's dead letters.
     *
     * @param settings the application's: {@code application.id}, {@code bootstrap.servers}, {@code
     *     errors.dead.letter.queue.topic.name} and client settings
     */
    public static DeadLetterQueue of(Map<?, ?> settings) {
        return new DeadLetterQueue(new StreamsConfig(settings), LOG::info);
    }

    /** Returns a copy that reports its progress in lines of text, instead of logging it. */
    public DeadLetterQueue withProgress(Consumer<String> listener) {
        return new DeadLetterQueue(settings, listener);
    }

    /** Passes all dead letters to a visitor, partition by partition. The application may run. */
    public void forEach(Consumer<DeadLetter> visitor) {
        try (StoppedApplication application = open(false)) {
            Set<HashCode> replayed = replayed(application);
            scan(application, topic, record -> visitor.accept(new DeadLetter(record, replayed)));
        }
    }

    /** Returns how many records {@link #replay} would write, and makes its checks. */
    public long countReplayable(Predicate<DeadLetter> filter) {
        try (StoppedApplication application = open(false)) {
            return count(application, filter);
        }
    }

    /**
     * Replays the waiting dead letters that a filter accepts, and returns the number of records written.
     *
     * @throws org.apache.kafka.common.errors.GroupMaxSizeReachedException if the application runs
     * @throws UnknownTopicOrPartitionException if the application does not read the partition of one; nothing was written
     */
    @SuppressWarnings("try") // the membership keeps instances from starting
    public long replay(Predicate<DeadLetter> filter) {
        // Opening the writer decides the last transaction of an interrupted replay.
        try (StoppedApplication application = open(true);
                GroupMembership membership = application.join("given dead letters");
                TransactionalWriter writer = application.openWriter()) {
            application.requireWholeState();
            long total = count(application, filter);
            if (total == 0) {
                return 0;
            }
            application
                    .log()
                    .topics()
                    .createIfMissing(new TopicSpec(
                            ledger(application),
                            1,
                            InternalTopicSettings.of(settings).compacted()));
            var batch = new Batch(
                    writer,
                    new TopicPartition(ledger(application), 0),
                    targets(application),
                    written -> progress.accept("replayed " + written + " of " + total));
            select(application, filter, batch::add);
            batch.commit();
            return batch.written;
        }
    }

    /** Returns the partition in which each dead letter meets its state. */
    private static Function<DeadLetter, TopicPartition> targets(StoppedApplication application) {
        Map<String, Integer> rescaled = application.rescaledInputs();
        return deadLetter -> {
            TopicPartition source = deadLetter.source().orElseThrow();
            Integer partitions = rescaled.get(source.topic());
            byte[] key = deadLetter.record().key();
            return partitions == null || key == null
                    ? source
                    : new TopicPartition(source.topic(), KeyPartitioner.partition(key, partitions));
        };
    }

    private long count(StoppedApplication application, Predicate<DeadLetter> filter) {
        Multiset<TopicPartition> sources = HashMultiset.create();
        select(
                application,
                filter,
                deadLetter -> sources.add(deadLetter.source().orElseThrow()));
        // A skipped record has committed an offset. This also keeps out the dead letters of other applications.
        Set<TopicPartition> foreign =
                Sets.difference(sources.elementSet(), application.offsets().keySet());
        if (!foreign.isEmpty()) {
            throw new UnknownTopicOrPartitionException("some dead letters are from " + foreign + ", which application "
                    + application.id() + " does not read. Select the others, for example with --source-topic");
        }
        return sources.size();
    }

    /** Passes on one dead letter for each input record, which can have failed in several branches. */
    private void select(StoppedApplication application, Predicate<DeadLetter> filter, Consumer<DeadLetter> visitor) {
        Set<HashCode> replayed = replayed(application);
        scan(application, topic, record -> {
            var deadLetter = new DeadLetter(record, replayed);
            if (deadLetter.status() == DeadLetter.Status.WAITING && filter.test(deadLetter)) {
                replayed.add(deadLetter.inputId());
                visitor.accept(deadLetter);
            }
        });
    }

    private static Set<HashCode> replayed(StoppedApplication application) {
        Set<HashCode> ids = new HashSet<>();
        if (application.log().topics().names().contains(ledger(application))) {
            scan(application, ledger(application), record -> ids.add(HashCode.fromBytes(requireNonNull(record.key()))));
        }
        return ids;
    }

    private static String ledger(StoppedApplication application) {
        return application.id() + Subscription.REPLAY_TOPIC_SUFFIX;
    }

    private static void scan(StoppedApplication application, String name, Consumer<LogRecord> visitor) {
        Set<TopicPartition> partitions = application.partitionsOf(Set.of(name));
        if (partitions.isEmpty()) {
            throw new UnknownTopicOrPartitionException("topic " + name + " does not exist; check the name");
        }
        application.log().topics().stableOffsets(partitions).entrySet().stream()
                .sorted(Comparator.comparingInt(end -> end.getKey().partition()))
                .forEach(end -> CommittedScan.scan(application.log(), end.getKey(), end.getValue(), record -> {
                    visitor.accept(record);
                    return true;
                }));
    }

    /** The application id claims the directory of an embedded log, which only a replay may do. */
    private StoppedApplication open(boolean claimsLog) {
        StoppedApplication.requireLog(settings, "found");
        return StoppedApplication.open(
                settings,
                (address, clients) -> Logs.open(
                        address,
                        Maps.filterKeys(
                                clients, name -> claimsLog || !name.equals(StreamsConfig.APPLICATION_ID_CONFIG))));
    }

    /** Collects records before their transaction begins, so that a long scan cannot make it time out. */
    private static final class Batch {
        private final TransactionalWriter writer;
        private final TopicPartition ledger;
        private final Function<DeadLetter, TopicPartition> targets;
        private final LongConsumer onCommit;
        private final List<DeadLetter> deadLetters = new ArrayList<>();
        private long bytes;
        private long written;

        Batch(
                TransactionalWriter writer,
                TopicPartition ledger,
                Function<DeadLetter, TopicPartition> targets,
                LongConsumer onCommit) {
            this.writer = writer;
            this.ledger = ledger;
            this.targets = targets;
            this.onCommit = onCommit;
        }

        void add(DeadLetter deadLetter) {
            if (deadLetters.size() == RECORDS_PER_TRANSACTION || bytes >= TRANSACTION_BYTES) {
                commit();
            }
            deadLetters.add(deadLetter);
            byte[] value = deadLetter.record().value();
            bytes += value == null ? 0 : value.length;
        }

        void commit() {
            writer.begin();
            for (DeadLetter deadLetter : deadLetters) {
                LogRecord record = deadLetter.record();
                writer.append(
                        targets.apply(deadLetter),
                        record.timestamp(),
                        record.key(),
                        record.value(),
                        deadLetter.inputHeaders());
                writer.append(
                        ledger,
                        Clock.system().nowMs(),
                        deadLetter.inputId().asBytes(),
                        new byte[0],
                        LogRecord.NO_HEADERS);
            }
            StoppedApplication.commit(writer);
            written += deadLetters.size();
            deadLetters.clear();
            bytes = 0;
            onCommit.accept(written);
        }
    }
}
