package io.streamwright.transaction.committer;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.ImmutableSet;
import io.streamwright.loop.SteppedLoop;
import io.streamwright.processor.TaskId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnstableOffsetCommitException;
import org.jspecify.annotations.Nullable;

/**
 * Opens the tasks of some committers, many with one request.
 *
 * <p>A task is open once its committed offsets are stable, and confirmed as the latest. Every shared transaction carries the offsets of its tasks, so
 * one that could still commit keeps them unstable. A previous owner with a producer for each task is fenced first if
 * that is safe now. Otherwise the generation alone fences it, as it does every other owner.
 *
 * <p>Steps are confined to one thread, which they may block. The other methods use only concurrent fields.
 */
final class TaskOpenings implements SteppedLoop {
    private static final long FIRST_BACKOFF_MS = 20;

    private final CommitterResources shared;
    private final Consumer<Set<String>> fence;
    private final Runnable wake;
    private final Queue<Request> arrived = new ConcurrentLinkedQueue<>();
    private final AtomicInteger producers = new AtomicInteger();
    private final AtomicReference<@Nullable RuntimeException> producerFailure = new AtomicReference<>();
    private final List<Request> requests = new ArrayList<>();

    TaskOpenings(CommitterResources shared, Consumer<Set<String>> fence, Runnable wake) {
        this.shared = shared;
        this.fence = fence;
        this.wake = wake;
    }

    /**
     * Returns a future for the committed offsets of a task's inputs.
     *
     * @param fences whether to fence the task's own transactional id
     */
    CompletableFuture<Map<TopicPartition, OffsetAndMetadata>> open(
            TaskId task, Set<TopicPartition> inputs, boolean fences) {
        Request request = new Request(task, inputs, fences, shared.nowMs());
        arrived.add(request);
        wake.run();
        return request.reply;
    }

    /** Returns whether a task waits to be opened. For the thread that takes the steps. */
    boolean hasRequests() {
        return !arrived.isEmpty() || !requests.isEmpty();
    }

    void producerOpened() {
        producers.incrementAndGet();
        producerFailure.set(null);
        wake.run();
    }

    int openProducers() {
        return producers.get();
    }

    void producerClosed() {
        producers.decrementAndGet();
    }

    /** Notes that a committer cannot open its producer, and returns whether tasks must know: no other has one. */
    boolean producerFailed(RuntimeException error) {
        boolean isLast = producers.get() == 0;
        if (isLast) {
            producerFailure.set(error);
            wake.run();
        }
        return isLast;
    }

    @Override
    public long step(long nowMs) {
        for (Request request = arrived.poll(); request != null; request = arrived.poll()) {
            requests.add(request);
        }
        if (producers.get() == 0) {
            // A missing ACL or an unusable cluster shows at the start, not at the first commit.
            Optional.ofNullable(producerFailure.getAndSet(null)).ifPresent(this::reset);
            return NEVER;
        }
        List<Request> due =
                requests.stream().filter(request -> request.dueMs <= nowMs).toList();
        if (!due.isEmpty()) {
            send(due);
        }
        requests.removeIf(request -> request.reply.isDone());
        return requests.stream().mapToLong(request -> request.dueMs).min().orElse(NEVER);
    }

    /** Halves a batch that fails, so that only the tasks concerned wait or see the error. */
    private void send(List<Request> batch) {
        try {
            fence(batch.stream().filter(request -> request.fences).toList());
            fetchOffsets(batch);
        } catch (RuntimeException error) {
            if (batch.size() > 1 && mayConcernOneTask(error)) {
                send(batch.subList(0, batch.size() / 2));
                send(batch.subList(batch.size() / 2, batch.size()));
            } else {
                long nowMs = shared.nowMs();
                batch.forEach(request -> failed(request, error, nowMs));
            }
        }
    }

    private static boolean mayConcernOneTask(RuntimeException error) {
        return error instanceof UnstableOffsetCommitException
                || error instanceof UnknownTopicOrPartitionException
                || error instanceof TopicAuthorizationException;
    }

    private void fence(List<Request> batch) {
        if (!batch.isEmpty()) {
            fence.accept(batch.stream()
                    .map(request -> shared.settings().ownId(request.task))
                    .collect(Collectors.toSet()));
            batch.forEach(request -> request.fences = false);
        }
    }

    private void fetchOffsets(List<Request> batch) {
        Set<TopicPartition> inputs =
                batch.stream().flatMap(request -> request.inputs.stream()).collect(ImmutableSet.toImmutableSet());
        Map<TopicPartition, OffsetAndMetadata> offsets =
                shared.topics().committedOffsets(shared.membership().groupId(), inputs);
        shared.membership().confirmOffsets(inputs, offsets);
        for (Request request : batch) {
            request.reply.complete(request.inputs.stream()
                    .filter(offsets::containsKey)
                    .collect(
                            Collectors.toUnmodifiableMap(input -> input, input -> requireNonNull(offsets.get(input)))));
        }
    }

    /** Unstable or unconfirmed offsets are no error at first: the previous owner's last commit or a rebalance may still be completing. */
    private void failed(Request request, RuntimeException error, long nowMs) {
        long waitedMs = nowMs - request.sinceMs;
        if ((error instanceof UnstableOffsetCommitException || error instanceof CoordinatorNotAvailableException)
                && waitedMs < shared.settings().openTimeout().toMillis()) {
            request.dueMs = nowMs + Math.max(FIRST_BACKOFF_MS, waitedMs / 2);
        } else {
            request.reply.completeExceptionally(error);
        }
    }

    @Override
    public void reset(RuntimeException cause) {
        requests.forEach(request -> request.reply.completeExceptionally(cause));
        requests.clear();
    }

    private static final class Request {
        private final TaskId task;
        private final Set<TopicPartition> inputs;
        private final long sinceMs;
        private final CompletableFuture<Map<TopicPartition, OffsetAndMetadata>> reply = new CompletableFuture<>();
        private boolean fences;
        private long dueMs = AT_ONCE;

        Request(TaskId task, Set<TopicPartition> inputs, boolean fences, long sinceMs) {
            this.task = task;
            this.inputs = inputs;
            this.fences = fences;
            this.sinceMs = sinceMs;
        }
    }
}
