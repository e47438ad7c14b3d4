package io.streamwright.runtime.deployment;

import com.google.common.collect.Sets;
import io.streamwright.StreamsConfig;
import io.streamwright.assign.InternalTopicSettings;
import io.streamwright.assign.Subscription;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.ErrorClassifier;
import io.streamwright.errors.TransactionApi;
import io.streamwright.log.LogClient;
import io.streamwright.log.LogRecord;
import io.streamwright.log.LogTopics;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TransactionalWriter;
import io.streamwright.log.WriterOptions;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.log.client.TopicCreation;
import io.streamwright.loop.Causes;
import io.streamwright.loop.Clock;
import io.streamwright.loop.Nonces;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The compacted topic in which an application describes its stores, so that later starts can detect incompatible
 * topology changes. It holds one {@link StoreRecord} per store name, and one per internal topic that none of those
 * accounts for. {@link Deployment} has the other entries. Thread-safe.
 *
 * <p>It also holds the history of commands, under keys that are used once. No release can read their values as descriptions, so
 * none removes them: an earlier one ignores them with a warning.
 */
public final class DeploymentTopic {
    private static final Logger LOG = LoggerFactory.getLogger(DeploymentTopic.class);

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final String WITNESS = Deployment.HISTORY + "witness";

    private final LogClient log;
    private final Clock clock;
    private final TopicPartition partition;

    // Volatile: set by any thread that reads.
    private volatile Entries lastRead = new Entries(List.of(), OptionalLong.empty());

    /**
     * The entries of the history.
     *
     * @param endOffset up to which they were read; empty if the topic is missing or hidden
     */
    public record Entries(List<LogRecord> records, OptionalLong endOffset) {}

    DeploymentTopic(LogClient log, String applicationId, Clock clock) {
        this.log = log;
        this.clock = clock;
        this.partition = partitionOf(applicationId);
    }

    public static String nameFor(String applicationId) {
        return applicationId + Subscription.DEPLOYMENT_TOPIC_SUFFIX;
    }

    public static TopicPartition partitionOf(String applicationId) {
        return new TopicPartition(nameFor(applicationId), 0);
    }

    /** Like {@link LedgerTopic#highWatermark}, for this topic. */
    public static long highWatermark(LogTopics topics, String applicationId) {
        return LedgerTopic.offset(topics, partitionOf(applicationId), topics::endOffsets);
    }

    /** Returns what an application has described, by the name of the store. */
    public static Map<String, StoreRecord> recordsOf(LogClient log, String applicationId) {
        return of(log, applicationId).stores();
    }

    /** Returns an application's record, which is empty if its topic is missing or the ACLs hide it. */
    public static Deployment of(LogClient log, String applicationId) {
        return new DeploymentTopic(log, applicationId, Clock.system()).read();
    }

    /** Returns an application's record, and passes the entries of its history to a visitor. */
    public static Deployment of(LogClient log, String applicationId, Consumer<LogRecord> history) {
        return new DeploymentTopic(log, applicationId, Clock.system()).read(history);
    }

    public static void appendToHistory(TransactionalWriter writer, String applicationId, String entry) {
        put(writer, applicationId, Deployment.HISTORY + Nonces.next(), entry);
    }

    /** Adds the one entry of the history that the start of an earlier release removes, which shows that it has run. */
    public static void appendWitness(TransactionalWriter writer, String applicationId) {
        put(writer, applicationId, WITNESS, Deployment.ORPHAN + "witness=true");
    }

    /** Writes an entry that replaces the former one of its name. */
    public static void putEntry(TransactionalWriter writer, String applicationId, String name, String value) {
        put(writer, applicationId, Deployment.HISTORY + name, value);
    }

    public static boolean isEntry(LogRecord record, String name) {
        return keyOf(record).equals(Deployment.HISTORY + name);
    }

    public static boolean isWitness(LogRecord record) {
        return keyOf(record).equals(WITNESS);
    }

    private static String keyOf(LogRecord record) {
        return new String(Objects.requireNonNullElse(record.key(), new byte[0]), StandardCharsets.UTF_8);
    }

    private static void put(TransactionalWriter writer, String applicationId, String key, String value) {
        writer.append(
                partitionOf(applicationId),
                Clock.system().nowMs(),
                key.getBytes(StandardCharsets.UTF_8),
                value.getBytes(StandardCharsets.UTF_8),
                LogRecord.NO_HEADERS);
    }

    /** Adds the changes that lead to another record to an open transaction. */
    public static void replace(
            LogClient log, String applicationId, Deployment present, Deployment next, TransactionalWriter writer) {
        new DeploymentTopic(log, applicationId, Clock.system()).append(present, next, writer);
    }

    String name() {
        return partition.topic();
    }

    Deployment read() {
        return read(entry -> {});
    }

    private Deployment read(Consumer<LogRecord> history) {
        Map<String, StoreRecord> stores = new HashMap<>();
        Map<String, String> others = new HashMap<>();
        List<LogRecord> entries = new ArrayList<>();
        OptionalLong end = forEach(record -> {
            if (keyOf(record).startsWith(Deployment.HISTORY)) {
                entries.add(record);
            } else {
                apply(record, stores, others);
            }
        });
        entries.forEach(history);
        lastRead = new Entries(entries, end);
        return new Deployment(stores, others);
    }

    Entries lastRead() {
        return lastRead;
    }

    /**
     * Visits the committed records, if the topic exists, and returns their end. Looks for it in the list of all topics, because listing needs
     * no ACL, whereas describing a topic does.
     */
    OptionalLong forEach(Consumer<LogRecord> visitor) {
        if (log.topics().names().contains(name())) {
            long end = Objects.requireNonNull(
                    log.topics().stableOffsets(Set.of(partition)).get(partition));
            CommittedScan.scan(log, partition, end, record -> {
                visitor.accept(record);
                return true;
            });
            return OptionalLong.of(end);
        }
        return OptionalLong.empty();
    }

    private void apply(LogRecord record, Map<String, StoreRecord> stores, Map<String, String> others) {
        byte[] key = record.key();
        byte[] value = record.value();
        try {
            if (key == null) {
                throw new IllegalArgumentException("it has no key");
            }
            String store = new String(key, StandardCharsets.UTF_8);
            if (value == null) {
                stores.remove(store);
                others.remove(store);
            } else if (Deployment.isAboutApplication(store) || RecordedIds.includes(record)) {
                others.put(store, new String(value, StandardCharsets.UTF_8));
            } else {
                stores.put(store, StoreRecord.fromBytes(value));
            }
        } catch (IllegalArgumentException malformed) {
            LOG.warn(
                    "offset {} of topic {} is not a deployment record and is ignored: {}",
                    record.offset(),
                    name(),
                    malformed.getMessage());
        }
    }

    public static TopicSpec specFor(String applicationId, Map<String, String> common) {
        Map<String, String> settings = new HashMap<>(new InternalTopicSettings(common).compacted());
        settings.remove(TopicConfig.MAX_MESSAGE_BYTES_CONFIG); // chosen for the application's own records
        return new TopicSpec(nameFor(applicationId), 1, settings);
    }

    void createIfMissing(StreamsConfig config) {
        new TopicCreation(log.topics(), config.topicSettings())
                .createIfMissing(
                        specFor(config.getString(StreamsConfig.APPLICATION_ID_CONFIG), config.topicSettings()));
    }

    /**
     * Writes the store descriptions that differ between {@code before} and {@code after} in one transaction, with
     * tombstones for removed stores. All instances use the same transactional id, so this aborts a transaction that a
     * crashed instance left open.
     *
     * @throws TimeoutException if the write may succeed when repeated, for example after another instance fenced it
     */
    void write(Deployment before, Deployment after) {
        try (TransactionalWriter writer = openWriter()) {
            // Tasks may already follow another instance's fill. From here on, a further writer would fence this one.
            if (!RecordedFill.in(before.stores()).equals(RecordedFill.in(after.stores()))
                    && (hasOpenTransaction() || !read().stores().equals(before.stores()))) {
                throw new TimeoutException("another instance or a command is changing topic " + name());
            }
            writer.begin();
            append(before, after, writer);
            writer.commit().join();
        } catch (CompletionException failure) {
            throw writeFailure(Objects.requireNonNull(failure.getCause()));
        } catch (KafkaException failure) {
            throw writeFailure(failure);
        }
    }

    /** Changes the record, if that makes a difference. It is read after fencing, so no other instance's change is lost. */
    void update(UnaryOperator<Deployment> change) {
        Deployment seen = read();
        if (change.apply(seen).equals(seen)) {
            return;
        }
        try (TransactionalWriter writer = openWriter()) {
            Deployment before = read();
            writer.begin();
            append(before, change.apply(before), writer);
            writer.commit().join();
        } catch (CompletionException failure) {
            throw writeFailure(Objects.requireNonNull(failure.getCause()));
        }
    }

    /** Returns whether a transaction hides the latest records, for example because a broker has skipped its marker. */
    boolean hasOpenTransaction() {
        LogTopics topics = log.topics();
        return topics.names().contains(name())
                && !topics.stableOffsets(Set.of(partition)).equals(topics.endOffsets(Set.of(partition)));
    }

    /** Ends the last transaction of an instance if it is open, so that a change is not based on an outdated record. */
    void settle() {
        if (hasOpenTransaction()) {
            try {
                openWriter().close();
            } catch (KafkaException failure) {
                throw writeFailure(failure);
            }
        }
    }

    TransactionalWriter openWriter() {
        return log.openWriter(new WriterOptions(name(), TIMEOUT, TIMEOUT), Set.of(name()), Optional.empty());
    }

    private void append(Deployment before, Deployment after, TransactionalWriter writer) {
        Map<String, String> former = before.entries();
        Map<String, String> next = after.entries();
        for (String key : Sets.union(former.keySet(), next.keySet())) {
            String value = next.get(key);
            if (!Objects.equals(value, former.get(key))) {
                writer.append(
                        partition,
                        clock.nowMs(),
                        key.getBytes(StandardCharsets.UTF_8),
                        value == null ? null : value.getBytes(StandardCharsets.UTF_8),
                        LogRecord.NO_HEADERS);
            }
        }
    }

    KafkaException writeFailure(Throwable cause) {
        ErrorCategory category = ErrorClassifier.standard().classify(cause, TransactionApi.TRANSACTION);
        return category == ErrorCategory.INVALID_CONFIGURATION
                ? new InvalidConfigurationException(Causes.message(cause), cause)
                : new TimeoutException("cannot write topic " + name() + ": " + cause, cause);
    }
}
