package io.streamwright.transaction;

import io.streamwright.log.PartialClient;
import io.streamwright.log.PartialTopics;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.CommitResult;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.MemberOptions;
import io.streamwright.log.client.ReaderOptions;
import io.streamwright.log.client.SoleMembership;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;

/** A log that records every transaction call and responds as the test has scripted. */
public final class ScriptedLog implements PartialClient, PartialTopics, SoleMembership {
    final List<String> calls = new ArrayList<>();
    final Deque<KafkaException> openFailures = new ArrayDeque<>();
    final Deque<KafkaException> beginFailures = new ArrayDeque<>();
    final Deque<KafkaException> appendFailures = new ArrayDeque<>();
    final Deque<KafkaException> offsetFailures = new ArrayDeque<>();
    final List<Map<TopicPartition, OffsetAndMetadata>> sentOffsets = new ArrayList<>();
    final Map<TopicPartition, OffsetAndMetadata> committed = new HashMap<>();
    CompletableFuture<CommitResult> commit = new CompletableFuture<>();
    CompletableFuture<Void> abort = CompletableFuture.completedFuture(null);

    @Override
    public LogAdmin topics() {
        return this;
    }

    @Override
    public LogReader openReader(ReaderOptions options) {
        return new NoReader();
    }

    @Override
    public TransactionalWriter openWriter(WriterOptions options) {
        calls.add("open");
        if (!openFailures.isEmpty()) {
            throw openFailures.remove();
        }
        return new Writer(options.transactionalId());
    }

    @Override
    public GroupMembership join(MemberOptions options) {
        return this;
    }

    @Override
    public String groupId() {
        return "app";
    }

    @Override
    public String memberId() {
        return "member";
    }

    @Override
    public int generation() {
        return 1;
    }

    @Override
    public Set<String> names() {
        return Set.of();
    }

    @Override
    public Optional<TopicSpec> describe(String topic) {
        return Optional.empty();
    }

    @Override
    public void create(TopicSpec spec) {}

    @Override
    public Map<TopicPartition, Long> startOffsets(Collection<TopicPartition> partitions) {
        return Map.of();
    }

    @Override
    public Map<TopicPartition, Long> offsetsAt(Collection<TopicPartition> partitions, long timestampMs) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Map<TopicPartition, Long> stableOffsets(Collection<TopicPartition> partitions) {
        return Map.of();
    }

    @Override
    public Map<TopicPartition, OffsetAndMetadata> committedOffsets(
            String groupId, Collection<TopicPartition> partitions) {
        return Map.copyOf(committed);
    }

    @Override
    public void deleteRecordsBefore(Map<TopicPartition, Long> offsets) {}

    @Override
    public void close() {}

    private final class Writer implements TransactionalWriter {
        private final String transactionalId;

        Writer(String transactionalId) {
            this.transactionalId = transactionalId;
        }

        @Override
        public String transactionalId() {
            return transactionalId;
        }

        @Override
        public void begin() {
            if (!beginFailures.isEmpty()) {
                throw beginFailures.remove();
            }
            calls.add("begin");
        }

        @Override
        public void append(TopicPartition partition, long timestamp, byte[] key, byte[] value, Header[] headers) {
            if (!appendFailures.isEmpty()) {
                throw appendFailures.remove();
            }
            calls.add("append");
        }

        @Override
        public void addOffsets(Map<TopicPartition, OffsetAndMetadata> offsets, GroupMembership membership) {
            if (!offsetFailures.isEmpty()) {
                throw offsetFailures.remove();
            }
            calls.add("offsets");
            sentOffsets.add(offsets);
        }

        @Override
        public CompletableFuture<CommitResult> commit() {
            calls.add("commit");
            return commit;
        }

        @Override
        public CompletableFuture<Void> abort() {
            calls.add("abort");
            return abort;
        }

        @Override
        public CompletableFuture<?> flush() {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public Map<TopicPartition, Long> unacknowledged() {
            return Map.of();
        }

        @Override
        public long throttleTimeMs() {
            return 0;
        }

        @Override
        public void close() {
            calls.add("close");
        }
    }
}
