package io.streamwright.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.errors.CategoryTransactionErrorHandler;
import io.streamwright.errors.ErrorClassifier;
import io.streamwright.errors.TransactionErrorHandler;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.WriterLoad;
import io.streamwright.loop.Jitter;
import io.streamwright.loop.ManualClock;
import io.streamwright.loop.SteppedLoops;
import io.streamwright.processor.StateStoreContext;
import io.streamwright.processor.TaskId;
import io.streamwright.store.Restorer;
import io.streamwright.store.TaskStores;
import io.streamwright.store.TaskStoresOptions;
import io.streamwright.store.changelog.RestoreProgress;
import io.streamwright.transaction.committer.CommitterResources;
import io.streamwright.transaction.committer.CommitterSettings;
import io.streamwright.transaction.committer.OwnCommitters;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A transaction with its own committer on a scripted log, with a task that records its callbacks. */
abstract class TransactionFixture {
    static final long AFTER_BACKOFF = 5_000;
    static final long TASK_TIMEOUT_MS = 60_000;
    static final long TRANSACTION_TIMEOUT_MS = 10_000;
    static final long RESPONSE_TIMEOUT_MS = 30_000;
    static final TopicPartition INPUT = new TopicPartition("in", 0);

    final ScriptedLog log = new ScriptedLog();
    final List<TransactionEvent> events = new ArrayList<>();
    final Participant participant = new Participant();

    private final ManualClock clock = new ManualClock();
    private final SteppedLoops loops = new SteppedLoops();

    @TempDir
    Path directory;

    OwnCommitters committers;
    private TaskWriter writer;
    TaskTransaction transaction;
    TransactionErrorHandler handler = new CategoryTransactionErrorHandler();

    @BeforeEach
    void makeTransaction() {
        TaskStores stores = TaskStores.open(
                new TaskStoresOptions(new TaskId(0, 0), directory, List.of(), () -> 0L, noContext(), 0));
        var errors = new ErrorRules(
                ErrorClassifier.standard(),
                context -> handler.handle(context),
                TASK_TIMEOUT_MS,
                RESPONSE_TIMEOUT_MS,
                100,
                Jitter.NONE);
        var settings = new CommitterSettings(
                "app", Duration.ofMillis(TRANSACTION_TIMEOUT_MS), Duration.ofSeconds(1), 1 << 20, directory, errors);
        committers = new OwnCommitters(
                new CommitterResources(log.groupCommit(), log, log, settings, clock, Set.of()), loops);
        writer = committers.writerFor(new TaskId(0, 0), WriterLoad.UNKNOWN);
        transaction = new TaskTransaction(
                new TransactionResources(
                        new TaskId(0, 0),
                        log,
                        writer,
                        new Restorer(log, RestoreProgress.NONE),
                        errors,
                        new AtomicLong()),
                stores,
                participant,
                events::add);
    }

    void commitWithoutResponse() {
        transaction.open(1);
        participant.consumed = 5;
        transaction.commit(1);
        log.commit.completeExceptionally(new TimeoutException("no response"));
        deliver();
    }

    /** Commits a transaction whose record the log does not write. */
    void fail(KafkaException error) {
        transaction.open(1);
        log.appendFailures.add(error);
        transaction.commit(1);
        deliver();
    }

    void start() {
        settle(0);
        assertThat(transaction.isReady()).isTrue();
    }

    void settle(long atMs) {
        while (transaction.step(atMs)) {
            deliver(atMs);
            assertThat(log.calls).hasSizeLessThan(100);
        }
    }

    /** Runs the committer until it waits. */
    void send() {
        while (loops.step(clock.nowMs())) {
            assertThat(log.calls).hasSizeLessThan(100);
        }
    }

    void append() {
        writer.append(new TopicPartition("out", 0), 1, null, new byte[1], LogRecord.NO_HEADERS);
    }

    /** Appends more than the heap may hold. */
    void appendMuch() {
        writer.append(new TopicPartition("out", 0), 1, null, new byte[300_000], LogRecord.NO_HEADERS);
        append();
    }

    void deliver() {
        deliver(2);
    }

    /** Runs the committer and delivers its responses, until there are no more. */
    void deliver(long atMs) {
        clock.setMs(atMs);
        for (send(); !events.isEmpty(); send()) {
            events.remove(0).deliver(atMs);
        }
    }

    /** Without stores, only the application id is needed. */
    private static StateStoreContext noContext() {
        return (StateStoreContext) Proxy.newProxyInstance(
                TransactionFixture.class.getClassLoader(),
                new Class<?>[] {StateStoreContext.class},
                (proxy, method, arguments) -> {
                    if (method.getName().equals("applicationId")) {
                        return "app";
                    }
                    throw new UnsupportedOperationException(method.getName());
                });
    }

    final class Participant implements TransactionParticipant {
        final List<Map<TopicPartition, OffsetAndMetadata>> rewoundTo = new ArrayList<>();
        long consumed;
        int commits;
        boolean holdsBack = true;
        boolean failsToRewind;
        SearchStep searchStep = SearchStep.NONE;
        boolean failsToTakeOver;
        int closedBeforeRewind;
        Runnable onClose = () -> {};

        Map<TopicPartition, OffsetAndMetadata> last() {
            return rewoundTo.getLast();
        }

        @Override
        public Set<TopicPartition> inputs() {
            return Set.of(INPUT);
        }

        @Override
        public void emitPending() {
            if (holdsBack) {
                append();
            }
        }

        @Override
        public Map<TopicPartition, OffsetAndMetadata> consumedOffsets() {
            return Map.of(INPUT, new OffsetAndMetadata(consumed));
        }

        @Override
        public Map<TopicPartition, OffsetAndMetadata> startOffsets() {
            return Map.of(INPUT, new OffsetAndMetadata(0));
        }

        @Override
        public Optional<Object> suspectOf(TransactionError error) {
            return Optional.empty();
        }

        @Override
        public SearchStep search(TransactionError error, Exhaustion exhaustion) {
            return searchStep;
        }

        @Override
        public boolean shrink() {
            return false;
        }

        @Override
        public void sealed(Map<TopicPartition, Long> offsets) {}

        @Override
        public boolean committed() {
            if (failsToTakeOver) {
                throw new IllegalStateException("disk full");
            }
            commits++;
            return true;
        }

        @Override
        public void closeProcessors() {
            onClose.run();
        }

        @Override
        public void rewind(Map<TopicPartition, OffsetAndMetadata> committed) {
            if (failsToRewind) {
                throw new IllegalStateException("init");
            }
            rewoundTo.add(Map.copyOf(committed));
        }
    }
}
