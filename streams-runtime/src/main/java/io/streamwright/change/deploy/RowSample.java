package io.streamwright.change.deploy;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.common.primitives.Ints;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.OffsetQuery;
import io.streamwright.log.client.ReaderOptions;
import io.streamwright.rows.RowFormat;
import io.streamwright.topology.RowKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Bytes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Some rows of a changelog or repartition topic. A partition that does not respond is left out. Immutable once it is returned. */
final class RowSample {
    static final int USUAL_OFFSETS = 100;

    private static final Logger LOG = LoggerFactory.getLogger(RowSample.class);
    private static final int MAX_TABLE_PARTITIONS = 4;
    private static final int MAX_BYTES = 16 << 20;
    private static final int ROW_OVERHEAD_BYTES = 200;
    private static final long LOOKUP_WAIT_MS = 2_000;
    private static final Duration POLL = Duration.ofMillis(100);
    private static final int MAX_EMPTY_POLLS = 50;

    private final RowKind kind;
    private final Map<Object, Row> live = new LinkedHashMap<>();
    private final List<Row> former = new ArrayList<>();
    private long sizeBytes;
    private boolean isExhaustive = true;

    record Row(int partition, LogRecord record) {}

    /** Creates an empty sample. */
    RowSample(RowKind kind) {
        this.kind = kind;
    }

    /** Reads the end of a changelog. Pending work may be in any partition, whereas a few stand for a table. */
    static RowSample latest(EngineLog log, String topic, RowKind kind, long offsets) {
        List<TopicPartition> all = partitionsOf(log, topic);
        Map<TopicPartition, Long> ends = lookUp(log, all, OffsetQuery.STABLE);
        List<TopicPartition> written = all.stream()
                .filter(partition -> ends.getOrDefault(partition, 0L) > 0)
                .limit(kind.pendingWork().isPresent() ? all.size() : MAX_TABLE_PARTITIONS)
                .toList();
        Map<TopicPartition, Long> starts = lookUp(log, written, OffsetQuery.START);
        Map<TopicPartition, Long> from = Maps.transformEntries(
                starts, (partition, start) -> Math.max(start, requireNonNull(ends.get(partition)) - offsets));
        var sample = new RowSample(kind);
        sample.isExhaustive = from.equals(starts);
        return sample.read(log, from, ends, Integer.MAX_VALUE);
    }

    /** Reads the first unread records in each partition of a repartition topic. */
    static RowSample unread(
            EngineLog log, String topic, RowKind kind, Map<TopicPartition, OffsetAndMetadata> committed) {
        Map<TopicPartition, Long> ends = lookUp(log, partitionsOf(log, topic), OffsetQuery.STABLE);
        Map<TopicPartition, Long> read = Maps.transformValues(committed, OffsetAndMetadata::offset);
        List<TopicPartition> lagging = ends.keySet().stream()
                .filter(partition -> ends.getOrDefault(partition, 0L) > read.getOrDefault(partition, 0L))
                .toList();
        return new RowSample(kind)
                .read(
                        log,
                        Maps.transformEntries(
                                lookUp(log, lagging, OffsetQuery.START),
                                (partition, start) -> Math.max(start, read.getOrDefault(partition, 0L))),
                        ends,
                        USUAL_OFFSETS);
    }

    /** Returns rows that no later record has replaced or deleted. */
    List<Row> live() {
        return whole(live.values());
    }

    /** Returns a few rows that were replaced or deleted. */
    List<Row> former() {
        return kind == RowKind.CALLS
                ? former.stream().flatMap(row -> whole(List.of(row)).stream()).toList()
                : former;
    }

    /** Returns whether reading more offsets would find nothing else. */
    boolean isExhaustive() {
        return isExhaustive;
    }

    /** Joins the records over which calls are spread, and leaves out incomplete ones. */
    List<Row> whole(Collection<Row> rows) {
        if (kind != RowKind.CALLS) {
            return List.copyOf(rows);
        }
        Map<Integer, Map<Integer, byte[]>> stores = new TreeMap<>();
        rows.forEach(row -> stores.computeIfAbsent(row.partition, _ -> new HashMap<>())
                .put(Ints.fromByteArray(requireNonNull(row.record.key())), requireNonNull(row.record.value())));
        return stores.entrySet().stream()
                .flatMap(store ->
                        RowFormat.wholeCalls(store.getValue()).stream().map(call -> new Row(store.getKey(), call)))
                .toList();
    }

    private RowSample read(
            EngineLog log, Map<TopicPartition, Long> from, Map<TopicPartition, Long> ends, int maxRecords) {
        if (from.isEmpty()) {
            return this;
        }
        try (LogReader reader =
                log.openReader(ReaderOptions.DEFAULT.with(ReaderOptions.Purpose.RESTORE), /* isBounded= */ true)) {
            reader.assign(from.keySet());
            from.forEach(reader::seek);
            Multiset<TopicPartition> counts = HashMultiset.create();
            Predicate<TopicPartition> isDone = partition -> counts.count(partition) >= maxRecords
                    || reader.position(partition) >= requireNonNull(ends.get(partition));
            for (int emptyPolls = 0; !from.keySet().stream().allMatch(isDone); ) {
                reader.pause(from.keySet().stream().filter(isDone).toList());
                List<FetchedRecords> polled = reader.poll(POLL);
                emptyPolls = polled.isEmpty() ? emptyPolls + 1 : 0;
                if (emptyPolls == MAX_EMPTY_POLLS) {
                    LOG.warn("serdes are not checked against {}, which cannot be read in time", from.keySet());
                    return new RowSample(kind);
                }
                for (FetchedRecords fetched : polled) {
                    counts.add(fetched.partition(), fetched.records().size());
                    fetched.records()
                            .forEach(record -> add(new Row(fetched.partition().partition(), record)));
                }
            }
            return this;
        } catch (OffsetOutOfRangeException purged) {
            LOG.info("serdes are not checked against {}, whose records were deleted meanwhile", from.keySet(), purged);
            return new RowSample(kind);
        }
    }

    private void add(Row row) {
        LogRecord record = row.record;
        Object id = Arrays.asList(row.partition, kind.isTopic() ? record.offset() : Bytes.wrap(record.key()));
        Row replaced = live.remove(id);
        if (replaced != null && former.size() < USUAL_OFFSETS && sizeBytes < MAX_BYTES / 2) {
            former.add(replaced);
        } else if (replaced != null) {
            sizeBytes -= sizeOf(replaced);
        }
        if (kind.isTopic() || (record.key() != null && record.value() != null)) {
            live.put(id, row);
            sizeBytes += sizeOf(row);
        }
        for (Iterator<Row> oldest = live.values().iterator();
                sizeBytes > MAX_BYTES && live.size() > 1;
                oldest.remove()) {
            sizeBytes -= sizeOf(oldest.next());
        }
    }

    private static int sizeOf(Row row) {
        byte[] value = row.record.value();
        return ROW_OVERHEAD_BYTES + (value == null ? 0 : value.length);
    }

    static List<TopicPartition> partitionsOf(EngineLog log, String topic) {
        return IntStream.range(0, log.topics().partitionCounts(Set.of(topic)).getOrDefault(topic, 0))
                .mapToObj(number -> new TopicPartition(topic, number))
                .toList();
    }

    private static Map<TopicPartition, Long> lookUp(EngineLog log, List<TopicPartition> partitions, OffsetQuery query) {
        if (partitions.isEmpty()) {
            return Map.of();
        }
        Map<TopicPartition, CompletableFuture<Long>> responses = log.topics().requestOffsets(partitions, query);
        CompletableFuture.allOf(responses.values().toArray(CompletableFuture<?>[]::new))
                .orTimeout(LOOKUP_WAIT_MS, TimeUnit.MILLISECONDS)
                .exceptionally(failure -> {
                    LOG.warn(
                            "serdes are checked only against those of {} that respond: {}",
                            partitions,
                            failure.toString());
                    return null;
                })
                .join();
        return Map.copyOf(Maps.transformValues(
                Maps.filterValues(responses, offset -> offset.isDone() && !offset.isCompletedExceptionally()),
                CompletableFuture::join));
    }
}
