package io.streamwright.runtime.offsets;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Maps;
import io.streamwright.assign.TaskLayout;
import io.streamwright.control.topic.DeploymentWriter;
import io.streamwright.log.client.BoundedLookup;
import io.streamwright.log.client.LogErrors;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TopicRef;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records in the deployment topic that the application has committed offsets for an input. A task that writes no internal topic leaves no
 * other trace in the log, so after the loss of its offsets and its disk it would look new.
 *
 * <p>The entry follows the commit. Otherwise a start that has processed nothing would be taken for one whose offsets were lost.
 *
 * <p>Thread-safe: one write runs at a time.
 */
public final class ConsumedInputs {
    private static final Logger LOG = LoggerFactory.getLogger(ConsumedInputs.class);
    private static final long CLOSE_WAIT_MS = 5_000;

    private final OffsetHistory history;
    private final Predicate<String> leavesNoTrace;
    private final DeploymentWriter writer;
    private final Map<String, String> topicSettings;
    private final Executor background;

    // Guarded by this.
    private CompletableFuture<?> writes = CompletableFuture.completedFuture(true);

    // Volatile: replaced by one write at a time.
    private volatile Map<String, String> settled;

    /**
     * Creates a recorder that has written nothing.
     *
     * @param recorded the ids of the inputs that the record had at the start
     * @param topicSettings those of all internal topics, in case it must create the deployment topic
     */
    public ConsumedInputs(
            OffsetHistory history,
            Predicate<String> leavesNoTrace,
            Map<String, String> recorded,
            DeploymentWriter writer,
            Map<String, String> topicSettings,
            Executor background) {
        this.history = history;
        this.leavesNoTrace = leavesNoTrace;
        this.settled = Map.copyOf(recorded);
        this.writer = writer;
        this.topicSettings = topicSettings;
        this.background = background;
    }

    /** Returns whether a topic is one of the user's, and is read by tasks that write no internal topic. */
    public static boolean leavesNoTrace(String topic, Blueprint topology, TaskLayout layout) {
        Predicate<SubTopology> writesNone = part -> part.sinks().stream()
                        .noneMatch(
                                sink -> sink.topic().filter(TopicRef::internal).isPresent())
                && part.stores().stream()
                        .map(store -> requireNonNull(topology.stores().get(store)))
                        .allMatch(store -> store.changelog().isEmpty()
                                || store.sourceAsChangelog().isPresent());
        return layout.internalTopics().stream().noneMatch(spec -> spec.name().equals(topic))
                && layout.inputPartitions(writesNone).containsKey(topic);
    }

    /** Starts to record the inputs that have got their first offsets. Call it periodically. */
    public synchronized void poll() {
        if (writes.isDone() && !unsettled().isEmpty()) {
            writes = BoundedLookup.send(background, () -> {
                write();
                return true;
            });
        }
    }

    private Map<String, String> unsettled() {
        Map<String, String> known = settled;
        return Map.copyOf(Maps.filterEntries(
                history.notedTopics(),
                topic -> !topic.getValue().equals(known.get(topic.getKey())) && leavesNoTrace.test(topic.getKey())));
    }

    private void write() {
        Map<String, String> added = unsettled();
        try {
            writer.topic().createIfMissing(topicSettings);
            writer.updateIfNeeded(recorded ->
                    recorded.mark().isPresent() ? recorded : recorded.withConsumed(union(recorded.consumed(), added)));
        } catch (KafkaException | IllegalStateException failure) { // also that of a log which is closed meanwhile
            if (!isRefusal(failure)) {
                LOG.debug("the inputs {} are recorded later", added.keySet(), failure);
                return;
            }
            LOG.info(
                    "without topic {}, an instance with a new disk cannot tell expired offsets from a first start: {}",
                    writer.topic().name(),
                    failure.toString());
        }
        settled = union(settled, added);
    }

    private static boolean isRefusal(RuntimeException failure) {
        return LogErrors.isDenied(failure)
                || failure instanceof InvalidConfigurationException
                || failure instanceof PolicyViolationException;
    }

    private static Map<String, String> union(Map<String, String> earlier, Map<String, String> later) {
        Map<String, String> all = new HashMap<>(earlier);
        all.putAll(later);
        return Map.copyOf(all);
    }

    /** Waits a short time for the last inputs to be recorded. */
    public void close() {
        CompletableFuture<?> last;
        synchronized (this) {
            poll();
            last = writes;
        }
        last.copy()
                .orTimeout(CLOSE_WAIT_MS, TimeUnit.MILLISECONDS)
                .exceptionally(failure -> {
                    LOG.info(
                            "the next start records the inputs {}: {}",
                            unsettled().keySet(),
                            failure.toString());
                    return null;
                })
                .join();
    }
}
