package io.streamwright.task.sink;

import static java.util.Objects.requireNonNull;

import io.streamwright.processor.api.Record;
import io.streamwright.sink.SinkPosition;
import io.streamwright.sink.SinkSystem;
import io.streamwright.sink.SinkWriter;
import io.streamwright.task.sink.Unwritten.Entry;
import io.streamwright.topology.SinkDefinition;
import io.streamwright.topology.SinkTopic;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the calls of a partition's {@link SinkWriter}s away from the task's thread, from their opening to their closing.
 *
 * <p>Confined to the task's thread, which starts a call only when the previous one has ended.
 */
final class SinkSession {
    private static final Logger LOG = LoggerFactory.getLogger(SinkSession.class);

    private final SinkCalls calls;
    private final SinkTopic topic;
    private final TopicPartition partition;

    /** By the name of the sink. Only the calls use it, each after the previous one. */
    private final Map<String, SinkWriter<?, ?>> writers = new LinkedHashMap<>();

    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    // Volatile: shared with the threads of the calls.
    private volatile boolean isClosed;

    SinkSession(SinkCalls calls, SinkTopic topic, TopicPartition partition) {
        this.calls = calls;
        this.topic = topic;
        this.partition = partition;
        calls.taskOpened();
    }

    CompletableFuture<List<Opened>> open() {
        return start(() -> topic.sinks().stream().map(this::open).toList());
    }

    private Opened open(SinkDefinition<?, ?> sink) {
        requireOpen();
        TopicPartition own = topic.isShared()
                ? new TopicPartition(partition.topic() + "/" + sink.name(), partition.partition())
                : partition;
        SinkWriter<?, ?> writer = requireNonNull(sink.sink().open(own), "the sink's open() returned null");
        writers.put(sink.name(), writer);
        Optional<SinkPosition> stored = writer.position();
        return new Opened(
                sink.name(),
                stored.map(Lineage::withoutTarget),
                stored.isPresent() && !Lineage.describes(stored.get(), writer.targetId()));
    }

    /** Finds out whether the sinks have written their own topics up to these offsets. */
    CompletableFuture<Boolean> hasWritten(Map<TopicPartition, Long> endOffsets) {
        return start(() -> topic.after().stream().allMatch(sink -> hasWritten(sink, endOffsets)));
    }

    private boolean hasWritten(String sink, Map<TopicPartition, Long> endOffsets) {
        String own = topic.ownTopicOf(sink, partition.topic());
        SinkWriter<?, ?> writer = writers.get(sink);
        OptionalLong targetId = writer == null ? OptionalLong.empty() : writer.targetId();
        Map<Integer, SinkPosition> positions = system().positions(own);
        return endOffsets.entrySet().stream()
                .filter(end -> end.getKey().topic().equals(own))
                .allMatch(end -> {
                    SinkPosition stored = positions.get(end.getKey().partition());
                    return stored != null && Lineage.describes(stored, targetId) && stored.offset() >= end.getValue();
                });
    }

    /** Writes entries that have records, and moves the positions of the named sinks. */
    CompletableFuture<SinkPosition> write(List<Entry> entries, List<String> sinks, SinkPosition next) {
        return start(() -> {
            if (topic.isShared()) {
                Map<SinkWriter<?, ?>, SinkPosition> positions = new LinkedHashMap<>();
                sinks.stream()
                        .map(this::writer)
                        .forEach(writer -> positions.put(writer, Lineage.withTarget(next, writer.targetId())));
                system().write(runs(entries), positions);
            } else {
                SinkSystem.Run<Object, Object> run = run(topic.name(), entries);
                run.writer()
                        .write(
                                run.records(),
                                Lineage.withTarget(next, run.writer().targetId()));
            }
            return next;
        });
    }

    private List<SinkSystem.Run<?, ?>> runs(List<Entry> entries) {
        List<SinkSystem.Run<?, ?>> runs = new ArrayList<>();
        int start = 0;
        for (int end = 1; end <= entries.size(); end++) {
            String sink = entries.get(start).sink();
            if (end == entries.size() || !entries.get(end).sink().equals(sink)) {
                runs.add(run(sink, entries.subList(start, end)));
                start = end;
            }
        }
        return runs;
    }

    @SuppressWarnings("unchecked") // the records were read by this sink's serdes
    private SinkSystem.Run<Object, Object> run(String sink, List<Entry> entries) {
        return new SinkSystem.Run<>(
                (SinkWriter<Object, Object>) writer(sink),
                entries.stream()
                        .map(entry -> (Record<Object, Object>) requireNonNull(entry.record()))
                        .toList());
    }

    private SinkWriter<?, ?> writer(String sink) {
        return requireNonNull(writers.get(sink));
    }

    private SinkSystem system() {
        return topic.sinks().getFirst().sink().system().orElseThrow();
    }

    private <T> CompletableFuture<T> start(Supplier<T> call) {
        CompletableFuture<T> result = calls.submit(() -> {
            requireOpen();
            return call.get();
        });
        last = result;
        return result;
    }

    /** A late opening would fence the next owner. */
    private void requireOpen() {
        if (isClosed) {
            throw new CancellationException("the task of " + partition + " has closed");
        }
    }

    long bufferBytes() {
        return calls.bufferBytes();
    }

    /** Closes the writers when the running call has ended. The next opening learns the outcome of that call. */
    void close() {
        isClosed = true;
        calls.taskClosed();
        var _ = last.whenComplete((_, _) -> calls.execute(() -> writers.values().forEach(this::closeWriter)));
    }

    private void closeWriter(SinkWriter<?, ?> writer) {
        try {
            writer.close();
        } catch (Throwable e) {
            LOG.warn("cannot close the sink's writer of {}", partition, e);
        }
    }

    /**
     * The position that a sink has reported.
     *
     * @param hasNewTarget whether the position describes a target that has been replaced
     */
    record Opened(String sink, Optional<SinkPosition> position, boolean hasNewTarget) {}
}
