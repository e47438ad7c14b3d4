package io.streamwright.log.kafka;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one consumer connected to the leaders of some topics, for readers that are opened late and briefly. Open connections
 * outlast an outage of DNS or of the login service, during which no new consumer reaches a broker.
 *
 * <p>Thread-safe: one lock, which is not held while the consumer is created or used. It has one user at a time.
 */
final class SpareConsumer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SpareConsumer.class);

    /** Shorter than the time after which brokers and load balancers close an idle connection. */
    private static final Duration INTERVAL = Duration.ofMinutes(1);

    private final Supplier<Consumer<byte[], byte[]>> factory;
    private final AdminRequests requests;
    private final Executor background;
    private final Semaphore changes = new Semaphore(0);
    private final Set<String> topics = new HashSet<>();

    private @Nullable Consumer<byte[], byte[]> consumer;
    private @Nullable Object user;
    private boolean isClosed;

    SpareConsumer(Supplier<Consumer<byte[], byte[]>> factory, AdminRequests requests, Executor background) {
        this.factory = factory;
        this.requests = requests;
        this.background = background;
    }

    /** Adds a topic, without waiting. */
    synchronized void follow(String topic) {
        if (topics.add(topic)) {
            changes.release();
            if (topics.size() == 1) {
                background.execute(this::keepConnected);
            }
        }
    }

    private void keepConnected() {
        for (Set<String> wanted = takeTopics(); !wanted.isEmpty(); wanted = takeTopics()) {
            try {
                connect(oneOfEachLeader(wanted));
            } catch (RuntimeException failure) {
                LOG.debug("the spare consumer will try again to reach the leaders of {}", wanted, failure);
            }
            var _ = Uninterruptibles.tryAcquireUninterruptibly(changes, INTERVAL);
        }
    }

    private synchronized Set<String> takeTopics() {
        changes.drainPermits();
        return isClosed ? Set.of() : Set.copyOf(topics);
    }

    private Set<TopicPartition> oneOfEachLeader(Set<String> wanted) {
        Map<Node, TopicPartition> byLeader = new HashMap<>();
        KafkaFailures.await(requests.admin().describeTopics(wanted).allTopicNames())
                .forEach((topic, description) -> description.partitions().stream()
                        .filter(info -> info.leader() != null && !info.leader().isEmpty())
                        .forEach(info -> byLeader.put(info.leader(), new TopicPartition(topic, info.partition()))));
        return Set.copyOf(byLeader.values());
    }

    private void connect(Set<TopicPartition> partitions) {
        if (isMissing()) {
            keep(factory.get());
        }
        take(this).ifPresent(idle -> {
            try {
                var _ = idle.beginningOffsets(partitions, Duration.ofMillis(requests.timeoutMs()));
            } finally {
                keep(idle);
            }
        });
    }

    private synchronized boolean isMissing() {
        return consumer == null && !isClosed;
    }

    private synchronized void keep(Consumer<byte[], byte[]> idle) {
        consumer = idle;
        user = null;
        if (isClosed) {
            VersionedCalls.close(idle, Duration.ZERO);
        }
    }

    /** Returns a source for one reader, whose main consumer is the spare one if that is free. */
    ReaderConsumers.Source before(ReaderConsumers.Source others) {
        return new ReaderConsumers.Source() {
            @Override
            public Consumer<byte[], byte[]> open(ReaderConsumers.Kind kind) {
                return kind == ReaderConsumers.Kind.MAIN
                        ? take(this).orElseGet(() -> others.open(kind))
                        : others.open(kind);
            }

            @Override
            public void release(Consumer<byte[], byte[]> used) {
                if (!takeBack(used, this)) {
                    others.release(used);
                }
            }

            @Override
            public void discard(Consumer<byte[], byte[]> used) {
                forget(used);
                others.discard(used);
            }
        };
    }

    private synchronized Optional<Consumer<byte[], byte[]>> take(Object borrower) {
        if (consumer == null || user != null || isClosed) {
            return Optional.empty();
        }
        user = borrower;
        return Optional.of(consumer);
    }

    /** Takes the spare consumer back, and returns false if this is another one. A borrower may call it repeatedly. */
    @SuppressWarnings("ReferenceEquality")
    private synchronized boolean takeBack(Consumer<byte[], byte[]> used, Object borrower) {
        if (used == consumer && borrower == user) {
            try {
                used.unsubscribe();
                keep(used);
            } catch (KafkaException failure) {
                LOG.debug("the spare consumer is replaced", failure);
                forget(used);
            }
        }
        return used == consumer;
    }

    @SuppressWarnings("ReferenceEquality")
    private synchronized void forget(Consumer<byte[], byte[]> used) {
        if (used == consumer) {
            consumer = null;
            user = null;
            changes.release();
        }
    }

    /** Closes the consumer, now or when its user has finished. */
    @Override
    public synchronized void close() {
        isClosed = true;
        changes.release();
        if (consumer != null && user == null) {
            VersionedCalls.close(consumer, Duration.ZERO);
        } else if (consumer != null) {
            consumer.wakeup();
        }
    }
}
