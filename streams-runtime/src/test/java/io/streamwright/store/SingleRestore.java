package io.streamwright.store;

import io.streamwright.log.client.EngineLog;
import io.streamwright.store.changelog.RestoreProgress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Restores one task's stores as a worker would. */
final class SingleRestore implements AutoCloseable {
    private final Restorer restorer;
    private final RestoreProcess process;

    SingleRestore(EngineLog log, TaskStores stores, RestoreProgress progress) {
        this(log, stores, Map.of(), progress);
    }

    SingleRestore(
            EngineLog log,
            TaskStores stores,
            Map<TopicPartition, OffsetAndMetadata> offsets,
            RestoreProgress progress) {
        restorer = new Restorer(log, progress);
        process = restorer.start(stores, offsets, CompletableFuture.completedFuture(null));
    }

    /** Applies at most one poll's records, and returns whether the stores are restored. */
    boolean step() {
        return process.step() || (restorer.poll(Duration.ZERO) && process.step());
    }

    Optional<String> waitingFor() {
        return process.waitingFor();
    }

    @Override
    public void close() {
        try (restorer) {
            process.close();
        }
    }
}
