package io.streamwright.log.client;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Serves committers on a test's log, by giving each task a writer from {@link EngineLog#openWriter}.
 *
 * <p>Only its writers can tell which records it rejects. So a transaction with such records is aborted, and the check
 * rejects each of them when its task produces it again.
 *
 * <p>Thread-safe.
 */
public final class PlainWriters implements BrokerlessCommits {
    private static final int MAX_REJECTIONS = 20_000;

    private final EngineLog log;
    private final Cache<List<?>, RuntimeException> rejections = CacheBuilder.newBuilder()
            .maximumSize(MAX_REJECTIONS)
            .expireAfterWrite(Duration.ofMinutes(1))
            .build();

    public PlainWriters(EngineLog log) {
        this.log = log;
    }

    @Override
    public boolean sharesTransactions() {
        return false;
    }

    @Override
    public Writer openSharedWriter(WriterOptions options) {
        return new Remembering(log.openWriter(options));
    }

    @Override
    public Function<TopicPartition, RecordCheck> recordChecks(String transactionalId) {
        return this::recordCheck;
    }

    private RecordCheck recordCheck(TopicPartition partition) {
        return (_, key, value, _) -> {
            RuntimeException rejection =
                    rejections.size() == 0 ? null : rejections.getIfPresent(fingerprint(partition, key, value));
            if (rejection != null) {
                throw rejection;
            }
        };
    }

    private static List<?> fingerprint(TopicPartition partition, byte @Nullable [] key, byte @Nullable [] value) {
        return List.of(partition.topic(), hash(key), hash(value));
    }

    private static Optional<HashCode> hash(byte @Nullable [] field) {
        return Optional.ofNullable(field).map(Hashing.murmur3_128()::hashBytes);
    }

    @Override
    public void fence(Set<String> transactionalIds, Duration transactionTimeout) {
        throw new UnsupportedOperationException("a task fences its own transactional id by opening it");
    }

    @Override
    public Set<String> instanceIds(String groupId) {
        return Set.of();
    }

    /** Finds all rejected records of a transaction before it fails, so that they cost one abort together. */
    private final class Remembering implements Writer {
        private final TransactionalWriter writer;
        private @Nullable RuntimeException rejection;

        Remembering(TransactionalWriter writer) {
            this.writer = writer;
        }

        @Override
        public String transactionalId() {
            return writer.transactionalId();
        }

        @Override
        public void begin() {
            rejection = null;
            writer.begin();
        }

        @Override
        public void append(
                TopicPartition partition,
                long timestamp,
                byte @Nullable [] key,
                byte @Nullable [] value,
                Header[] headers) {
            try {
                writer.append(partition, timestamp, key, value, headers);
            } catch (RuntimeException failure) {
                if (!LogErrors.rejectsOneRecord(failure)) {
                    throw failure;
                }
                rejection = failure;
                rejections.put(fingerprint(partition, key, value), failure);
            }
        }

        @Override
        public void addOffsets(Map<TopicPartition, OffsetAndMetadata> offsets, GroupMembership membership) {
            rejected().ifPresent(failure -> {
                throw failure;
            });
            writer.addOffsets(offsets, membership);
        }

        private Optional<BatchRejectedException> rejected() {
            return Optional.ofNullable(rejection)
                    .map(cause -> new BatchRejectedException("a record was rejected: " + cause.getMessage(), cause));
        }

        @Override
        public CompletableFuture<?> flush() {
            return rejected().isPresent()
                    ? CompletableFuture.failedFuture(rejected().get())
                    : writer.flush();
        }

        @Override
        public Map<TopicPartition, Long> unacknowledged() {
            return writer.unacknowledged();
        }

        @Override
        public long throttleTimeMs() {
            return writer.throttleTimeMs();
        }

        @Override
        public CompletableFuture<CommitResult> commit() {
            return rejected().isPresent()
                    ? CompletableFuture.failedFuture(rejected().get())
                    : writer.commit();
        }

        @Override
        public CompletableFuture<@Nullable Void> abort() {
            return writer.abort();
        }

        @Override
        public boolean trySettle() {
            return false;
        }

        @Override
        public boolean isReusable() {
            return true;
        }

        @Override
        public void close() {
            writer.close();
        }
    }
}
