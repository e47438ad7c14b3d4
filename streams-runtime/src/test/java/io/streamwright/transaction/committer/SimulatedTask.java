package io.streamwright.transaction.committer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.streamwright.log.LogClient;
import io.streamwright.log.LogRecord;
import io.streamwright.processor.StateStoreContext;
import io.streamwright.processor.TaskId;
import io.streamwright.store.Restorer;
import io.streamwright.store.TaskStores;
import io.streamwright.store.TaskStoresOptions;
import io.streamwright.store.changelog.RestoreProgress;
import io.streamwright.transaction.ErrorRules;
import io.streamwright.transaction.ScriptedLog;
import io.streamwright.transaction.TaskTransaction;
import io.streamwright.transaction.TaskWriter;
import io.streamwright.transaction.TransactionEvent;
import io.streamwright.transaction.TransactionParticipant;
import io.streamwright.transaction.TransactionResources;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** A task without stores on a real {@link TaskTransaction}. It writes the offset of each input record to one of a few partitions. */
final class SimulatedTask implements TransactionParticipant {
    static final int RECORDS = 150;
    static final List<TopicPartition> OUTPUTS = IntStream.range(0, 4)
            .mapToObj(partition -> new TopicPartition("out", partition))
            .toList();

    private final TaskId id;
    private final Deque<TransactionEvent> events = new ArrayDeque<>();
    private final TaskStores stores;
    private final TaskTransaction transaction;
    private long position;

    SimulatedTask(TaskId id, TaskWriter writer, ErrorRules errors, Path directory) {
        this.id = id;
        this.stores = TaskStores.open(new TaskStoresOptions(
                id, directory, List.of(), () -> 0L, stub(StateStoreContext.class, "applicationId", any -> "app"), 0));
        LogClient log = new ScriptedLog();
        this.transaction = new TaskTransaction(
                new TransactionResources(id, log, writer, new Restorer(log, RestoreProgress.NONE), errors),
                stores,
                this,
                events::add);
    }

    /** Implements the one method of an interface that the simulation needs. */
    static <T> T stub(Class<T> type, String name, Function<Object[], Object> body) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, args) -> {
            return method.getName().equals(name) ? body.apply(args) : null;
        }));
    }

    static TopicPartition inputOf(TaskId task) {
        return new TopicPartition("in", task.partition());
    }

    /** Each task writes two of the partitions, so that an outage of one concerns only some. */
    static TopicPartition outputOf(TaskId task, long offset) {
        return OUTPUTS.get((int) ((task.partition() + offset % 2) % OUTPUTS.size()));
    }

    static String valueOf(TaskId task, long offset) {
        return task + "@" + offset;
    }

    /** Takes a response, and then processes a record, commits, or fails in user code. */
    void step(Random random, boolean mayThrow, long nowMs) {
        if (!events.isEmpty()) {
            events.remove().deliver(nowMs);
        }
        if (transaction.step(nowMs) || nowMs < transaction.notBeforeMs()) {
            return;
        }
        int action = random.nextInt(100);
        if (action == 0 && mayThrow && transaction.isOpen()) {
            transaction.abort(new IllegalStateException("user code"), nowMs);
        } else if (action < 50) {
            transaction.commit(nowMs);
        } else if (position < RECORDS && (transaction.isReady() || transaction.isCommitting())) {
            transaction.open(nowMs);
            byte[] value = valueOf(id, position).getBytes(UTF_8);
            transaction.append(outputOf(id, position), 0, null, value, LogRecord.NO_HEADERS);
            position++;
        }
    }

    void close() {
        transaction.close();
        stores.close();
    }

    @Override
    public Set<TopicPartition> inputs() {
        return Set.of(inputOf(id));
    }

    @Override
    public Map<TopicPartition, OffsetAndMetadata> consumedOffsets() {
        return Map.of(inputOf(id), new OffsetAndMetadata(position));
    }

    @Override
    public Map<TopicPartition, OffsetAndMetadata> startOffsets() {
        return consumedOffsets();
    }

    @Override
    public void rewind(Map<TopicPartition, OffsetAndMetadata> committed) {
        position = committed.isEmpty() ? 0 : committed.get(inputOf(id)).offset();
    }

    @Override
    public boolean narrow(Throwable cause) {
        return false;
    }

    @Override
    public void emitPending() {}

    @Override
    public void sealed(Map<TopicPartition, Long> offsets) {}

    @Override
    public void committed() {}

    @Override
    public void closeProcessors() {}
}
