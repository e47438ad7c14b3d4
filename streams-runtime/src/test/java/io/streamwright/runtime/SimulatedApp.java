package io.streamwright.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Longs;
import com.google.common.reflect.Reflection;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.log.CommitResult;
import io.streamwright.log.FetchedRecords;
import io.streamwright.log.GroupCommitSupport;
import io.streamwright.log.KeyPartitioner;
import io.streamwright.log.LogClient;
import io.streamwright.log.LogReader;
import io.streamwright.log.LogRecord;
import io.streamwright.log.LogTopics;
import io.streamwright.log.ReaderOptions;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TransactionalWriter;
import io.streamwright.log.WriterOptions;
import io.streamwright.log.embedded.EmbeddedLog;
import io.streamwright.log.embedded.EmbeddedLogSettings;
import io.streamwright.log.embedded.storage.MemoryLogStorage;
import io.streamwright.loop.Clock;
import io.streamwright.testing.FaultyLog;
import io.streamwright.testing.TestRecord;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Properties;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.Serdes;

/**
 * One instance with its log, on the test's thread and a manual clock. It has the event-time settings of a {@link
 * StreamsApp}, and its background requests and its commits overlap processing as they do with threads.
 */
public final class SimulatedApp implements AutoCloseable, Clock {
    private static final long STEP_MS = 50;
    private static final long CALM_STEP_MS = 250;
    private static final long EPOCH_MS = 1_700_000_000_000L;
    private static final int MAX_ROUNDS = 100_000;
    private static final long MAX_WAIT_MS = 120_000;

    private final EmbeddedLog log;
    private final LogClient client;
    private final TransactionalWriter producer;
    private final FaultyLog faults = new FaultyLog();
    private final SteppedApp app;
    private final SplittableRandom latencies;
    private final PriorityQueue<Action> timeline = new PriorityQueue<>(Action.ORDER);
    private final PriorityQueue<Action> commits = new PriorityQueue<>(Action.ORDER);
    private final Deque<Runnable> background = new ArrayDeque<>();
    private final Deque<Delay> requestDelays = new ArrayDeque<>();
    private final Map<Predicate<TopicPartition>, Long> fetchesHeldUntilMs = new HashMap<>();
    private final Set<String> deleted = new HashSet<>();

    private long elapsedMs;
    private long actions;
    private long lastCommitMs;
    private long pausedUntilMs;
    private long requestsFailUntilMs;
    private long nextCommitDelayMs;
    private boolean inBackground;
    private boolean inWorker;

    /** Creates an empty log and an application that is not started. The seed decides how long commits take. */
    public SimulatedApp(Topology topology, Properties settings, Path stateDirectory, long seed) {
        latencies = new SplittableRandom(seed);
        log = EmbeddedLog.byHand(new MemoryLogStorage("simulation"), EmbeddedLogSettings.DEFAULT, this);
        client = log.client();
        producer = client.openWriter(new WriterOptions("input", AppHarness.LONG, AppHarness.LONG));
        Properties all = new Properties();
        all.put(StreamsConfig.APPLICATION_ID_CONFIG, "app");
        all.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, "memory:simulation");
        all.put(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        all.put(StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.LongSerde.class);
        all.putAll(settings);
        app = new SteppedApp(
                topology, new StreamsConfig(all), disturbed(faults.wrap(log.client())), stateDirectory, this);
    }

    // ---- topics

    public LogTopics topics() {
        return client.topics();
    }

    public void createTopic(String name, int partitions) {
        topics().create(new TopicSpec(name, partitions, Map.of()));
    }

    /** Deletes a topic. As on Kafka, requests for its offsets fail, and polls return the records of the other topics. */
    public void deleteTopic(String name) {
        topics().delete(name);
        deleted.add(name);
    }

    /** Writes records in one transaction, each to the partition of its key. */
    public void write(List<ProducerRecord<String, Long>> records) {
        producer.begin();
        for (ProducerRecord<String, Long> record : records) {
            byte[] key = record.key().getBytes(UTF_8);
            int partitions = topics().describe(record.topic()).orElseThrow().partitions();
            producer.append(
                    new TopicPartition(record.topic(), KeyPartitioner.partition(key, partitions)),
                    record.timestamp(),
                    key,
                    record.value() == null ? null : Longs.toByteArray(record.value()),
                    LogRecord.NO_HEADERS);
        }
        producer.commit().join();
    }

    /** Returns the committed records of a topic with one partition. */
    public List<TestRecord<String, Long>> read(String topic) {
        List<TestRecord<String, Long>> records = new ArrayList<>();
        try (LogReader reader = client.openReader(ReaderOptions.DEFAULT)) {
            var partition = new TopicPartition(topic, 0);
            reader.assign(List.of(partition));
            reader.seek(partition, 0);
            for (List<FetchedRecords> polled = reader.poll(Duration.ZERO);
                    !polled.isEmpty();
                    polled = reader.poll(Duration.ZERO)) {
                for (LogRecord record : polled.get(0).records()) {
                    records.add(new TestRecord<>(
                            new String(record.key(), UTF_8),
                            record.value() == null ? null : Longs.fromByteArray(record.value()),
                            Instant.ofEpochMilli(record.timestamp())));
                }
            }
        }
        return records;
    }

    // ---- life cycle and disturbances

    public void start() {
        inWorker = true;
        app.start(background::add);
        inWorker = false;
    }

    public Map<MetricName, ? extends Metric> metrics() {
        return app.metrics().metrics();
    }

    public FaultyLog faults() {
        return faults;
    }

    /** Starts the application again without closing it in order. Some of the commits in flight take effect. */
    public void crash(boolean losesState) {
        commits.removeIf(commit -> latencies.nextBoolean());
        sendCommits(Long.MAX_VALUE);
        background.clear();
        inWorker = true;
        app.stop();
        if (losesState) {
            app.cleanUp();
        }
        start();
    }

    /** Stops all threads of the instance, as a garbage collection does. */
    public void pause(long durationMs) {
        pausedUntilMs = Math.max(pausedUntilMs, elapsedMs + durationMs);
    }

    public void delayNextCommit(long delayMs) {
        nextCommitDelayMs = delayMs;
    }

    /** Fetches nothing from some partitions for a while. */
    public void holdFetches(Predicate<TopicPartition> partitions, long durationMs) {
        fetchesHeldUntilMs.put(partitions, elapsedMs + durationMs);
    }

    /** Delays the next background request on its way to the log, and the response on its way back. */
    public void delayNextRequest(long requestMs, long responseMs) {
        requestDelays.add(new Delay(requestMs, responseMs));
    }

    /** Lets all background requests time out for a while. */
    public void failRequests(long durationMs) {
        requestsFailUntilMs = elapsedMs + durationMs;
    }

    // ---- time

    public long elapsedMs() {
        return elapsedMs;
    }

    /** Runs an action once this much time has elapsed, even if the instance is paused. */
    public void at(long timeMs, Runnable action) {
        timeline.add(new Action(timeMs, actions++, action));
    }

    public void runFor(long durationMs) {
        for (long endMs = elapsedMs + durationMs; elapsedMs < endMs; ) {
            step();
        }
    }

    /** Runs until a condition holds, and fails if it does not within two minutes. */
    public void runUntil(String expectation, BooleanSupplier condition) {
        for (long endMs = elapsedMs + MAX_WAIT_MS; !condition.getAsBoolean(); step()) {
            if (elapsedMs > endMs) {
                throw new AssertionError("waited " + MAX_WAIT_MS + " ms until " + expectation);
            }
        }
    }

    /** Runs until all actions and disturbances are over, and nothing has been committed for {@code quietMs}. */
    public void runUntilQuiet(long quietMs) {
        runUntil("all actions have run", timeline::isEmpty);
        requestDelays.clear();
        long calmMs = fetchesHeldUntilMs.values().stream()
                .reduce(Longs.max(elapsedMs, pausedUntilMs, requestsFailUntilMs), Math::max);
        runUntil(
                "the application stops committing",
                () -> commits.isEmpty() && elapsedMs >= Math.max(calmMs, lastCommitMs) + quietMs);
    }

    private void step() {
        boolean isCalm = !inBackground && commits.isEmpty() && elapsedMs - lastCommitMs > 2 * CALM_STEP_MS;
        long nextActionMs = timeline.isEmpty() ? Long.MAX_VALUE : timeline.peek().timeMs;
        elapsedMs += isCalm && nextActionMs > elapsedMs + CALM_STEP_MS ? CALM_STEP_MS : STEP_MS;
        log.step();
        while (!timeline.isEmpty() && timeline.peek().timeMs <= elapsedMs) {
            timeline.remove().action.run();
        }
        if (elapsedMs < pausedUntilMs) {
            return;
        }
        runWorker();
        if (!inBackground && !background.isEmpty()) {
            inBackground = true;
            background.remove().run();
            inBackground = false;
        }
        // Checked here, because a failure during a slow request would be taken for the request's.
        if (!inBackground) {
            app.takeFailure().ifPresent(failure -> {
                throw failure;
            });
        }
    }

    private void runWorker() {
        inWorker = true;
        for (int round = 0; app.step() || sendCommits(elapsedMs); round++) {
            if (round == MAX_ROUNDS) {
                throw new AssertionError("the worker never waits");
            }
        }
        inWorker = false;
    }

    private boolean sendCommits(long untilMs) {
        boolean sent = false;
        while (!commits.isEmpty() && commits.peek().timeMs <= untilMs) {
            commits.remove().action.run();
            lastCommitMs = elapsedMs;
            sent = true;
        }
        return sent;
    }

    @Override
    public long nowMs() {
        return EPOCH_MS + elapsedMs;
    }

    @Override
    public long nanoTime() {
        return TimeUnit.MILLISECONDS.toNanos(elapsedMs);
    }

    // ---- the application's view of the log

    private LogClient disturbed(LogClient log) {
        LogClient plain = GroupCommitLog.withWriters(
                log, true, (support, options) -> withSlowCommits(support.openSharedWriter(options)));
        return Reflection.newProxy(LogClient.class, (proxy, method, arguments) -> switch (method.getName()) {
            case "forBookkeeping" -> proxy;
            case "topics" -> withSlowRequests(plain.topics());
            case "openReader" -> withHeldFetches(plain.openReader((ReaderOptions) arguments[0]));

            default -> invoke(plain, method, arguments);
        });
    }

    private LogTopics withSlowRequests(LogTopics plain) {
        return Reflection.newProxy(LogTopics.class, (proxy, method, arguments) -> {
            if (!inBackground || inWorker) {
                return invoke(plain, method, arguments);
            }
            if (elapsedMs < requestsFailUntilMs) {
                throw new TimeoutException("injected");
            }
            Delay delay = requestDelays.isEmpty() ? new Delay(0, 0) : requestDelays.remove();
            waitInBackground(delay.requestMs);
            Object response = invoke(plain, method, arguments);
            waitInBackground(delay.responseMs);
            return response;
        });
    }

    private void waitInBackground(long durationMs) {
        runFor(durationMs);
        runUntil("the pause ends", () -> elapsedMs >= pausedUntilMs);
    }

    private LogReader withHeldFetches(LogReader plain) {
        Set<TopicPartition> paused = new HashSet<>();
        return Reflection.newProxy(LogReader.class, (proxy, method, arguments) -> {
            switch (method.getName()) {
                case "pause" -> ((Collection<?>) arguments[0]).forEach(each -> paused.add((TopicPartition) each));
                case "resume" -> paused.removeAll((Collection<?>) arguments[0]);
                case "poll" -> {
                    List<TopicPartition> held = plain.assignment().stream()
                            .filter(each -> deleted.contains(each.topic())
                                    || fetchesHeldUntilMs.entrySet().stream()
                                            .anyMatch(hold -> elapsedMs < hold.getValue()
                                                    && hold.getKey().test(each)))
                            .filter(each -> !paused.contains(each))
                            .toList();
                    plain.pause(held);
                    try {
                        return invoke(plain, method, arguments);
                    } finally {
                        plain.resume(held);
                    }
                }
                default -> {}
            }
            return invoke(plain, method, arguments);
        });
    }

    private GroupCommitSupport.Writer withSlowCommits(TransactionalWriter plain) {
        return Reflection.newProxy(GroupCommitSupport.Writer.class, (proxy, method, arguments) -> {
            if (!method.getName().equals("commit")) {
                return invoke(plain, method, arguments);
            }
            var response = new CompletableFuture<CommitResult>();
            long latencyMs = nextCommitDelayMs + (latencies.nextInt(4) == 0 ? latencies.nextLong(3 * STEP_MS) : 0);
            nextCommitDelayMs = 0;
            commits.add(new Action(elapsedMs + latencyMs, actions++, () -> {
                try {
                    response.complete(plain.commit().join());
                } catch (CompletionException e) {
                    response.completeExceptionally(e.getCause());
                }
            }));
            return response;
        });
    }

    private static Object invoke(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    @Override
    public void close() {
        try (log;
                client;
                producer) {
            if (app.isRunning()) {
                app.stop();
            }
            app.cleanUp();
        }
    }

    private record Action(long timeMs, long number, Runnable action) {
        static final Comparator<Action> ORDER =
                Comparator.comparingLong(Action::timeMs).thenComparingLong(Action::number);
    }

    private record Delay(long requestMs, long responseMs) {}
}
