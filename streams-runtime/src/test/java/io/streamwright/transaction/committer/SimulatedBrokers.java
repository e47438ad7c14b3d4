package io.streamwright.transaction.committer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.log.CommitResult;
import io.streamwright.log.GroupCommitSupport;
import io.streamwright.log.GroupMembership;
import io.streamwright.loop.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.errors.UnstableOffsetCommitException;
import org.apache.kafka.common.header.Header;

/**
 * A model of Kafka's transactions and of the fencing of offsets by generation (KIP-447), with a simulated clock.
 * Requests and responses take a random time, and responses can be lost.
 */
final class SimulatedBrokers implements Clock {
    static final long TRANSACTION_TIMEOUT_MS = 2_000;
    private static final long LOST_RESPONSE_MS = 300;

    final Random random;

    /** The partitions that have no leader. */
    final Set<TopicPartition> offline = new HashSet<>();

    final Set<String> members = new HashSet<>();
    int generation;

    /** The probability of a lost response, and of a transaction that cannot commit. */
    double faultRate;

    /** If positive, a partition acknowledges only one record in this time. */
    long msPerRecord;

    /** The time for which the partition of a transaction's last record acknowledges nothing. */
    long lastPartitionDelayMs;

    /** The topics for which no offsets are accepted; the producer keeps retrying them. */
    final Set<String> deleted = new HashSet<>();

    int largestGroup;
    int producersOpened;

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::atMs).thenComparingLong(Event::number));
    private final Map<String, Producer> producers = new HashMap<>();
    private final Map<TopicPartition, List<Entry>> partitions = new HashMap<>();
    private final Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    private long nowMs;
    private long eventNumber;

    SimulatedBrokers(Random random) {
        this.random = random;
    }

    @Override
    public long nowMs() {
        return nowMs;
    }

    @Override
    public long nanoTime() {
        return TimeUnit.MILLISECONDS.toNanos(nowMs);
    }

    void advance(long ms) {
        nowMs += ms;
        while (!events.isEmpty() && events.peek().atMs() <= nowMs) {
            events.remove().action().run();
        }
    }

    void after(long ms, Runnable action) {
        events.add(new Event(nowMs + ms, eventNumber++, action));
    }

    /** Runs an action after the time of a message, which is long now and then. */
    void soon(Runnable action) {
        after(1 + random.nextInt(random.nextInt(30) == 0 ? 200 : 8), action);
    }

    private boolean faultStrikes() {
        return random.nextDouble() < faultRate;
    }

    /** Returns the values of a partition that a read-committed consumer would finally see. */
    List<String> committedValues(TopicPartition partition) {
        return partitions.getOrDefault(partition, List.of()).stream()
                .filter(entry -> entry.transaction().committed)
                .map(Entry::value)
                .toList();
    }

    /** Returns the number of records in a partition, including aborted ones. */
    int recordsIn(TopicPartition partition) {
        return partitions.getOrDefault(partition, List.of()).size();
    }

    long committedOffset(TopicPartition input) {
        return offsets.containsKey(input) ? offsets.get(input).offset() : 0;
    }

    Map<TopicPartition, OffsetAndMetadata> stableOffsets(Collection<TopicPartition> inputs) {
        for (Producer producer : producers.values()) {
            if (producer.open != null && !Collections.disjoint(producer.open.offsets.keySet(), inputs)) {
                throw new UnstableOffsetCommitException("pending in " + producer.id);
            }
        }
        return Map.copyOf(Maps.filterKeys(offsets, inputs::contains));
    }

    /** Fences the producer of a transactional id, and returns its successor. */
    GroupCommitSupport.Writer open(String id, UnaryOperator<Map<TopicPartition, OffsetAndMetadata>> sentOffsets) {
        if (faultStrikes()) {
            throw new TimeoutException("the coordinator did not respond");
        }
        Producer next = new Producer(id, sentOffsets);
        fence(id);
        producers.put(id, next);
        producersOpened++;
        return next;
    }

    void abortIfOpen(String id) {
        if (producers.containsKey(id) && producers.get(id).open != null) {
            fence(id);
        }
    }

    void fence(String id) {
        if (producers.containsKey(id)) {
            producers.get(id).fence();
        }
    }

    private record Event(long atMs, long number, Runnable action) {}

    private record Entry(Transaction transaction, String value) {}

    private static final class Transaction {
        final Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        final Map<TopicPartition, Long> nextOffsets = new HashMap<>();
        final Map<TopicPartition, List<String>> unsent = new HashMap<>();
        TopicPartition lastPartition;
        long lastAppendMs;
        RuntimeException failure;
        boolean committed;
    }

    /** A producer with the brokers' state for it. Its requests are sent one after the other. */
    private final class Producer implements GroupCommitSupport.Writer {
        final String id;
        final UnaryOperator<Map<TopicPartition, OffsetAndMetadata>> sentOffsets;

        /** The transaction as the client and as the coordinator see it. */
        Transaction current;

        Transaction open;
        CompletableFuture<?> lastRequest = CompletableFuture.completedFuture(null);
        boolean fenced;
        boolean closed;

        Producer(String id, UnaryOperator<Map<TopicPartition, OffsetAndMetadata>> sentOffsets) {
            this.id = id;
            this.sentOffsets = sentOffsets;
        }

        void fence() {
            fenced = true;
            open = null;
        }

        @Override
        public String transactionalId() {
            return id;
        }

        @Override
        public void begin() {
            Transaction begun = new Transaction();
            current = begun;
            open = fenced ? null : begun;
            after(TRANSACTION_TIMEOUT_MS + 100, () -> {
                if (open == begun) {
                    fence();
                }
            });
        }

        @Override
        public void append(TopicPartition partition, long timestamp, byte[] key, byte[] value, Header[] headers) {
            current.unsent.computeIfAbsent(partition, any -> new ArrayList<>()).add(new String(value, UTF_8));
            current.lastPartition = partition;
            current.lastAppendMs = nowMs;
        }

        @Override
        public Map<TopicPartition, Long> unacknowledged() {
            return Map.copyOf(Maps.transformValues(current.unsent, values -> (long) values.size()));
        }

        @Override
        public CompletableFuture<?> flush() {
            Transaction transaction = current;
            return request(reply -> produce(transaction, reply));
        }

        private void produce(Transaction transaction, CompletableFuture<Object> reply) {
            if (fenced) {
                transaction.failure = new ProducerFencedException(id);
            } else if (transaction.failure == null && faultStrikes()) {
                transaction.failure = new TransactionAbortableException("a batch was rejected");
            }
            if (transaction.failure != null) {
                reply.completeExceptionally(transaction.failure);
                return;
            }
            for (TopicPartition partition : Set.copyOf(Sets.difference(transaction.unsent.keySet(), offline))) {
                if (partition.equals(transaction.lastPartition)
                        && nowMs < transaction.lastAppendMs + lastPartitionDelayMs) {
                    continue;
                }
                List<Entry> log = partitions.computeIfAbsent(partition, any -> new ArrayList<>());
                List<String> unsent = transaction.unsent.get(partition);
                do {
                    log.add(new Entry(transaction, unsent.remove(0)));
                } while (msPerRecord == 0 && !unsent.isEmpty());
                if (unsent.isEmpty()) {
                    transaction.unsent.remove(partition);
                }
                transaction.nextOffsets.put(partition, (long) log.size());
            }
            if (transaction.unsent.isEmpty()) {
                reply.complete(true);
            } else if (!closed) {
                after(Math.max(20, msPerRecord), () -> produce(transaction, reply));
            }
        }

        @Override
        public void addOffsets(Map<TopicPartition, OffsetAndMetadata> added, GroupMembership membership) {
            Transaction transaction = current;
            String member = membership.memberId();
            int sentGeneration = membership.generation();
            largestGroup = Math.max(largestGroup, added.size());
            var unused = request(reply -> {
                if (added.keySet().stream().anyMatch(input -> deleted.contains(input.topic()))) {
                    return;
                }
                if (!members.contains(member)) {
                    transaction.failure = new CommitFailedException("unknown member " + member);
                } else if (sentGeneration != generation) {
                    transaction.failure = new RebalanceInProgressException("generation " + sentGeneration);
                } else if (transaction.failure == null) {
                    transaction.offsets.putAll(sentOffsets.apply(added));
                }
                reply.complete(true);
            });
        }

        @Override
        public CompletableFuture<CommitResult> commit() {
            Transaction transaction = current;
            return end(() -> {
                if (!transaction.committed) {
                    assertThat(transaction.failure).isNull();
                    transaction.committed = true;
                    offsets.putAll(transaction.offsets);
                }
                return new CommitResult(transaction.nextOffsets);
            });
        }

        @Override
        public CompletableFuture<Void> abort() {
            return current.committed
                    ? CompletableFuture.failedFuture(new ProducerFencedException(id))
                    : end(() -> null);
        }

        private <T> CompletableFuture<T> end(Supplier<T> decide) {
            return request(reply -> {
                Runnable lost =
                        () -> after(LOST_RESPONSE_MS, () -> reply.completeExceptionally(new TimeoutException()));
                if (fenced) {
                    reply.completeExceptionally(new ProducerFencedException(id));
                } else if (faultStrikes()) {
                    lost.run();
                } else {
                    open = null;
                    T result = decide.get();
                    soon(faultStrikes() ? lost : () -> reply.complete(result));
                }
            });
        }

        /** A request that is under way still arrives when the producer is closed. */
        private <T> CompletableFuture<T> request(Consumer<CompletableFuture<T>> atBroker) {
            CompletableFuture<T> reply = new CompletableFuture<>();
            var unused = lastRequest.whenComplete((result, failure) -> {
                if (!closed) {
                    soon(() -> atBroker.accept(reply));
                }
            });
            lastRequest = reply;
            return reply;
        }

        @Override
        public void close() {
            closed = true;
        }
    }
}
