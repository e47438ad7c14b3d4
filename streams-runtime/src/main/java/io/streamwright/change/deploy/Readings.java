package io.streamwright.change.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import com.google.common.hash.Hashing;
import io.streamwright.control.StateDescription;
import io.streamwright.control.topic.DeploymentWriter;
import io.streamwright.log.client.LogErrors;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The facts that an instance has learned about its serdes, such as that they read a certain field. Their hashes become a note in each
 * {@link StateDescription}, with which the next deployment is compared. A refuted fact stays refuted for the run.
 *
 * <p>Thread-safe: one lock, which is not held during a write.
 */
public final class Readings {
    private static final Logger LOG = LoggerFactory.getLogger(Readings.class);
    private static final int MAX_RECORDED = 1_024;
    private static final long CLOSE_WAIT_MS = 5_000;

    private final DeploymentWriter deployment;
    private final Map<String, Facts> byTopic = new HashMap<>();
    private @Nullable Executor background;
    private CompletableFuture<?> writes = CompletableFuture.completedFuture(true);
    private boolean hasNews;

    private record Facts(Set<String> held, Set<String> refuted) {}

    Readings(DeploymentWriter deployment) {
        this.deployment = deployment;
    }

    static String idOf(String fact) {
        return Hashing.crc32c().hashString(fact, UTF_8).toString();
    }

    static Set<String> in(@Nullable StateDescription store) {
        return store == null ? Set.of() : store.notes().readings();
    }

    /** Adds facts until the topic has {@code limit}, since each key of a map looks like a field. */
    synchronized void learn(String topic, Set<String> held, Set<String> refuted, int limit) {
        Facts facts = byTopic.computeIfAbsent(topic, _ -> new Facts(new HashSet<>(), new HashSet<>()));
        boolean isNew = facts.refuted.addAll(refuted);
        for (String fact : held) {
            isNew |= facts.held.size() < limit && facts.held.add(fact);
        }
        if (isNew && background != null && !hasNews) {
            hasNews = true;
            writes = writes.thenRunAsync(this::write, background);
        }
    }

    /** Returns a record with the facts of the one that it replaces, as far as they still hold, and with the new ones. */
    synchronized StateDescription addTo(StateDescription store, @Nullable StateDescription before) {
        Facts facts = byTopic.get(
                store.isStore()
                        ? store.topic()
                        : Iterables.getFirst(store.inputs().keySet(), store.topic()));
        if (facts == null || store.isOrphaned()) {
            return store;
        }
        Set<String> all = Sets.union(in(before), facts.held);
        Set<String> kept = Sets.difference(all.size() > MAX_RECORDED ? facts.held : all, facts.refuted);
        return all.isEmpty() ? store : store.noting(notes -> notes.withReadings(kept));
    }

    /** Records further facts as soon as they are learned. */
    public synchronized void start(Executor executor) {
        background = executor;
    }

    /** Repeats a write that has failed. Call it periodically. */
    public synchronized void poll() {
        if (hasNews && background != null && writes.isDone()) {
            writes = writes.thenRunAsync(this::write, background);
        }
    }

    /** Waits a short time for the last facts to be recorded. */
    public void close() {
        CompletableFuture<?> last;
        synchronized (this) {
            poll();
            background = null;
            last = writes;
        }
        last.orTimeout(CLOSE_WAIT_MS, TimeUnit.MILLISECONDS)
                .exceptionally(failure -> {
                    LOG.warn("the next deployment may only warn of changed serdes: {}", failure.toString());
                    return null;
                })
                .join();
    }

    private void write() {
        synchronized (this) {
            hasNews = false;
        }
        try {
            deployment.updateIfNeeded(recorded -> recorded.mark().isPresent()
                    ? recorded
                    : recorded.withState(recorded.state().withEach(store -> addTo(store, store))));
        } catch (KafkaException | IllegalStateException failure) { // also that of a log which is closed meanwhile
            LOG.info("how the serdes read their rows is not recorded yet: {}", failure.toString());
            synchronized (this) {
                hasNews |= !LogErrors.isDenied(failure);
            }
        }
    }
}
