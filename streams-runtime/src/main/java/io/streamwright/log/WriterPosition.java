package io.streamwright.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Suppliers;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogErrors;
import io.streamwright.log.client.Refusals;
import io.streamwright.log.client.SoleMembership;
import io.streamwright.log.client.TopicCreation;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.loop.Clock;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores how far a {@link TopicWriter} has copied its source, such as a file position, in the writer's transactions.
 *
 * <p>The position is the metadata of a committed offset. Where offsets expire, a copy goes to a compacted topic, which
 * is read only if the offset is missing. Its key includes the topic id, so that a recreated topic starts without
 * positions.
 *
 * <p>Confined to the writer's thread.
 */
final class WriterPosition {
    private static final Logger LOG = LoggerFactory.getLogger(WriterPosition.class);
    private static final String BACKUP_PREFIX = "__streamwright-positions-";
    private static final Map<String, String> BACKUP_CONFIG = Map.of(
            TopicConfig.CLEANUP_POLICY_CONFIG,
            TopicConfig.CLEANUP_POLICY_COMPACT,
            TopicConfig.SEGMENT_BYTES_CONFIG,
            Integer.toString(50 << 20));

    private final EngineLog log;
    private final String writerId;
    private final TopicPartition offsetKey;
    private final TopicPartition backup;
    /**
     * The record key under which the writer's position in its data source is copied to a compacted topic, in case the
     * committed offset that holds it expires; empty if no copy is kept.
     */
    private final Supplier<Optional<byte[]>> backupKey = Suppliers.memoize(this::openBackup);

    private boolean hasCommitted;

    WriterPosition(EngineLog log, String topic, String writerId) {
        this.log = log;
        this.writerId = writerId;
        this.offsetKey = new TopicPartition(topic, 0);
        this.backup = new TopicPartition(BACKUP_PREFIX + topic, 0);
    }

    String backupTopic() {
        return backup.topic();
    }

    /** Saves the caller's position in its data source, such as a file offset, in the writer's open transaction. */
    void add(TransactionalWriter writer, String position) {
        backupKey
                .get()
                .ifPresent(key -> writer.append(
                        backup, Clock.system().nowMs(), key, position.getBytes(UTF_8), LogRecord.NO_HEADERS));
        writer.addOffsets(Map.of(offsetKey, new OffsetAndMetadata(0, position)), new NoMember(writerId));
    }

    /**
     * Remembers that a position in the data source has been committed, so that {@code read()} fails if it later
     * expires, rather than reporting that there was none.
     */
    void committed() {
        hasCommitted = true;
    }

    /**
     * Returns the last committed position in the caller's data source, such as a file offset; empty if there never was
     * one.
     */
    Optional<String> read() {
        Optional<String> position = Optional.ofNullable(log.topics()
                        .committedOffsets(writerId, Set.of(offsetKey))
                        .get(offsetKey))
                .map(OffsetAndMetadata::metadata)
                .or(() -> backupKey.get().flatMap(this::readBackup).filter(this::isOfPresentTopic));
        if (position.isEmpty() && hasCommitted) {
            throw new InvalidConfigurationException("the position of writer " + writerId
                    + " has expired (offsets.retention.minutes), and topic " + backup.topic()
                    + " has no copy. Starting over would duplicate records: commit the last position again");
        }
        hasCommitted = position.isPresent();
        return position;
    }

    private Optional<String> readBackup(byte[] key) {
        AtomicReference<Optional<byte[]>> last = new AtomicReference<>(Optional.empty());
        long endOffset =
                Objects.requireNonNull(log.topics().endOffsets(Set.of(backup)).get(backup));
        CommittedScan.scan(log, backup, endOffset, record -> {
            if (Arrays.equals(record.key(), key)) {
                last.set(Optional.ofNullable(record.value()));
            }
            return true;
        });
        return Objects.requireNonNull(last.get()).map(bytes -> new String(bytes, UTF_8));
    }

    /** Without topic ids, a copy may be of a deleted topic. Only an empty topic shows that nothing would be repeated. */
    private boolean isOfPresentTopic(String position) {
        if (!topicId().equals(Uuid.ZERO_UUID)) {
            return true;
        }
        String topic = offsetKey.topic();
        List<TopicPartition> partitions = IntStream.range(
                        0,
                        log.topics().describe(topic).map(TopicSpec::partitions).orElse(0))
                .mapToObj(number -> new TopicPartition(topic, number))
                .toList();
        if (log.topics().endOffsets(partitions).values().stream().allMatch(end -> end == 0)) {
            return false;
        }
        throw new InvalidConfigurationException(
                "writer " + writerId + " was at position '" + position + "', but has no committed offset."
                        + " The brokers have no topic ids, so it is unknown whether topic " + topic
                        + " was recreated. If it was, use another"
                        + " writer id. If the offset has expired, commit that position again");
    }

    private Uuid topicId() {
        return log.topics().topicIds(Set.of(offsetKey.topic())).getOrDefault(offsetKey.topic(), Uuid.ZERO_UUID);
    }

    private Optional<byte[]> openBackup() {
        LogAdmin topics = log.topics();
        if (!topics.expiresOffsets()) {
            return Optional.empty();
        }
        try {
            new TopicCreation(topics, Map.of()).createIfMissing(new TopicSpec(backup.topic(), 1, BACKUP_CONFIG));
            if (!Refusals.denied(topics, backup.topic(), AclOperation.READ, AclOperation.WRITE)
                    .isEmpty()) {
                return withoutBackup("an ACL is missing");
            }
        } catch (ApiException denied) {
            if (!LogErrors.isDenied(denied)) {
                throw denied;
            }
            return withoutBackup(denied.toString());
        }
        return Optional.of((topicId() + " " + writerId).getBytes(UTF_8));
    }

    private Optional<byte[]> withoutBackup(String reason) {
        LOG.warn(
                "the position of writer {} expires offsets.retention.minutes after its last commit. To keep it,"
                        + " create topic {} with cleanup.policy=compact and allow READ and WRITE on it: {}",
                writerId,
                backup.topic(),
                reason);
        return Optional.empty();
    }

    /**
     * A placeholder membership for committing a consumer group's offsets without joining the group. Such commits are fenced
     * only by the transactional id, so a new producer need not wait for the group's session timeout after its predecessor
     * was killed.
     */
    private record NoMember(String groupId) implements SoleMembership {
        @Override
        public String memberId() {
            return "";
        }

        @Override
        public int generation() {
            return -1;
        }

        @Override
        public void close() {
            // there is nothing to leave
        }
    }
}
