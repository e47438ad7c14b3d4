package io.streamwright.testing.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.log.LogRecord;
import io.streamwright.log.simulated.Partition;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.Violation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Bytes;

/** Checks an application from the end of a drain until it is resumed. */
final class DrainAudit {
    static final String EMPTY = "a drained application has no unread internal record and no pending call";
    static final String HOLDS = "a drained application reads no input";

    private final SimulatedApp app;

    private Map<TopicPartition, OffsetAndMetadata> lastRead = Map.of();

    /** The offsets at the end of the drain; empty unless the application is drained. */
    private Map<TopicPartition, OffsetAndMetadata> drainedAt = Map.of();

    DrainAudit(SimulatedApp app) {
        this.app = app;
        app.afterEachStep(() -> {
            if (!drainedAt.isEmpty()) {
                check();
            }
        });
    }

    /** Notes the offsets that the command reads. A database that forgets commits can move a sink's back at any later moment. */
    void read() {
        lastRead = Map.copyOf(app.committedOffsets());
    }

    void drained() {
        drainedAt = lastRead;
        assertThat(drainedAt).as("the offsets that the drain has read").isNotEmpty();
        check();
    }

    void resuming() {
        drainedAt = Map.of();
    }

    private void check() {
        List<TopicPartition> left =
                Stream.concat(unread(drainedAt), pendingCalls()).toList();
        if (!left.isEmpty()) {
            throw new Violation(EMPTY, "at " + app.elapsedMs() + " there are records in " + left);
        }
        inputs().filter(input -> !isInternal(input)).forEach(input -> {
            if (!app.cluster()
                    .partition(input)
                    .committed(offsetOf(input, drainedAt), offsetOf(input, app.committedOffsets()))
                    .isEmpty()) {
                throw new Violation(HOLDS, "at " + app.elapsedMs() + " it has read " + input);
            }
        });
    }

    /** Returns the internal partitions that have records from some offsets on. */
    Stream<TopicPartition> unread(Map<TopicPartition, OffsetAndMetadata> offsets) {
        return inputs().filter(this::isInternal)
                .filter(input -> !recordsOf(input, offsetOf(input, offsets)).isEmpty());
    }

    /** Returns the changelogs that have pending calls. */
    Stream<TopicPartition> pendingCalls() {
        return app.tasks().stream()
                .flatMap(task -> app.changelogsOf(task).stream())
                .filter(changelog -> changelog.topic().endsWith("-pending-changelog"))
                .filter(changelog -> {
                    Map<Bytes, byte[]> rows = new HashMap<>();
                    recordsOf(changelog, 0)
                            .forEach(record -> rows.compute(Bytes.wrap(record.key()), (key, old) -> record.value()));
                    return !rows.isEmpty();
                });
    }

    private Stream<TopicPartition> inputs() {
        return app.tasks().stream().flatMap(task -> task.inputs().keySet().stream());
    }

    private boolean isInternal(TopicPartition input) {
        return input.topic().startsWith(app.id() + "-");
    }

    private List<LogRecord> recordsOf(TopicPartition name, long startOffset) {
        Partition partition = app.cluster().partition(name);
        return partition.committed(startOffset, partition.endOffset());
    }

    private static long offsetOf(TopicPartition input, Map<TopicPartition, OffsetAndMetadata> offsets) {
        return offsets.containsKey(input) ? offsets.get(input).offset() : 0;
    }
}
