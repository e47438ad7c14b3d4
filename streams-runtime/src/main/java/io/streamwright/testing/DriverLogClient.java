package io.streamwright.testing;

import com.google.common.collect.Maps;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.BrokerlessClient;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.log.client.GroupCommitSupport;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogGauge;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.MemberOptions;
import io.streamwright.log.client.OffsetQuery;
import io.streamwright.log.client.ReaderOptions;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;

/**
 * Wraps the test driver's log so that the application reads and commits consecutive input offsets, without gaps for
 * commit markers; see {@link InputOffsets}.
 *
 * @param offsets returns the up-to-date mapping between the log's offsets and the gap-free offsets that the
 *     application sees
 * @param createTopic creates the topics that the application asks for
 */
record DriverLogClient(EngineLog log, Supplier<InputOffsets> offsets, Consumer<TopicSpec> createTopic)
        implements BrokerlessClient {
    @Override
    public LogAdmin topics() {
        return new Topics();
    }

    @Override
    public LogReader openReader(ReaderOptions options) {
        return new Reader(log.openReader(options));
    }

    @Override
    public TransactionalWriter openWriter(WriterOptions options) {
        return log.openWriter(options);
    }

    @Override
    public GroupCommitSupport groupCommit() {
        return log.groupCommit();
    }

    @Override
    public Optional<String> clusterId() {
        return log.clusterId();
    }

    @Override
    public List<LogGauge> gauges() {
        return log.gauges();
    }

    @Override
    public GroupMembership join(MemberOptions options) {
        return log.join(options);
    }

    @Override
    public void close() {
        log.close();
    }

    private final class Reader implements LogReader {
        private final LogReader reader;

        Reader(LogReader reader) {
            this.reader = reader;
        }

        @Override
        public List<FetchedRecords> poll(Duration timeout) {
            List<FetchedRecords> fetched = reader.poll(timeout);
            return fetched.isEmpty()
                    ? fetched
                    : fetched.stream().map(offsets.get()::fromLog).toList();
        }

        @Override
        public void seek(TopicPartition partition, long offset) {
            reader.seek(partition, offsets.get().toLog(partition, offset));
        }

        @Override
        public long position(TopicPartition partition) {
            return offsets.get().fromLog(partition, reader.position(partition));
        }

        @Override
        public void assign(Collection<TopicPartition> partitions) {
            reader.assign(partitions);
        }

        @Override
        public Set<TopicPartition> assignment() {
            return reader.assignment();
        }

        @Override
        public void pause(Collection<TopicPartition> partitions) {
            reader.pause(partitions);
        }

        @Override
        public void resume(Collection<TopicPartition> partitions) {
            reader.resume(partitions);
        }

        @Override
        public OptionalLong lag(TopicPartition partition) {
            return reader.lag(partition);
        }

        @Override
        public void wakeup() {
            reader.wakeup();
        }

        @Override
        public void close() {
            reader.close();
        }
    }

    private final class Topics extends ForwardingTopics {
        Topics() {
            super(log.topics());
        }

        private Map<TopicPartition, Long> fromLog(Map<TopicPartition, Long> logOffsets) {
            return Map.copyOf(Maps.transformEntries(logOffsets, offsets.get()::fromLog));
        }

        @Override
        public Map<TopicPartition, Long> startOffsets(Collection<TopicPartition> partitions) {
            return fromLog(topics.startOffsets(partitions));
        }

        @Override
        public Map<TopicPartition, Long> stableOffsets(Collection<TopicPartition> partitions) {
            return fromLog(topics.stableOffsets(partitions));
        }

        @Override
        public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions) {
            return fromLog(topics.endOffsets(partitions));
        }

        @Override
        public Map<TopicPartition, Long> offsetsAt(Collection<TopicPartition> partitions, long timestampMs) {
            return fromLog(topics.offsetsAt(partitions, timestampMs));
        }

        @Override
        public void deleteRecordsBefore(Map<TopicPartition, Long> ends) {
            topics.deleteRecordsBefore(Map.copyOf(Maps.transformEntries(ends, offsets.get()::toLog)));
        }

        @Override
        public void create(TopicSpec spec) {
            createTopic.accept(spec);
        }

        @Override
        public Map<TopicPartition, Long> compactedOffsets(Collection<TopicPartition> partitions) {
            return fromLog(topics.compactedOffsets(partitions));
        }

        @Override
        public Map<TopicPartition, Long> tombstoneHorizons(Collection<TopicPartition> partitions) {
            return fromLog(topics.tombstoneHorizons(partitions));
        }

        @Override
        public Map<TopicPartition, CompletableFuture<Long>> requestOffsets(
                Collection<TopicPartition> partitions, OffsetQuery query) {
            return Map.copyOf(Maps.transformEntries(
                    topics.requestOffsets(partitions, query),
                    (partition, offset) ->
                            offset.thenApply(found -> offsets.get().fromLog(partition, found))));
        }
    }
}
