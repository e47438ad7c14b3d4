package io.streamwright.runtime;

import io.streamwright.log.LogClient;
import io.streamwright.runtime.StatusBoard.TaskStatusReport;
import io.streamwright.runtime.global.GlobalReader;
import io.streamwright.runtime.global.GlobalSupport;
import io.streamwright.state.StoreBuilder;
import io.streamwright.store.changelog.RestoreProgress;
import io.streamwright.task.GlobalTask;
import io.streamwright.task.TaskDefinition;
import io.streamwright.task.TaskEnvironment;
import io.streamwright.topology.Blueprint;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/** Creates the task and the reader that maintain a topology's global stores. */
final class GlobalFactory {
    /** Directory of the global stores, beside those of the tasks. */
    private static final String DIRECTORY = "global";

    private final Blueprint program;
    private final RuntimeSettings settings;

    GlobalFactory(Blueprint program, RuntimeSettings settings) {
        this.program = program;
        this.settings = settings;
    }

    /**
     * Opens the global stores and their reader, or returns empty if the topology has none.
     *
     * @param inputs the store name for each partition of the global topics
     */
    Optional<Opened> open(
            Map<TopicPartition, String> inputs, LogClient log, WorkerSupport support, RestoreProgress progress) {
        if (program.globals().isEmpty()) {
            return Optional.empty();
        }
        GlobalSupport application = new GlobalSupport(
                settings.applicationId(),
                support.clock(),
                support.settings().errors(),
                support.settings().pollMs(),
                progress,
                LoopSupervisor.of(support),
                status -> support.board().publish(new TaskStatusReport(TaskEnvironment.GLOBAL, status)));
        GlobalTask task = openStores(support);
        try {
            return Optional.of(new Opened(task, new GlobalReader(inputs, task, log, application)));
        } catch (Throwable e) {
            task.close();
            throw e;
        }
    }

    private GlobalTask openStores(WorkerSupport support) {
        Map<String, StoreBuilder<?>> builders = new HashMap<>();
        program.stores().forEach((name, store) -> builders.put(name, store.builder()));
        TaskEnvironment environment = new TaskEnvironment(
                settings.applicationId(),
                TaskEnvironment.GLOBAL,
                settings.configs(),
                settings.stateDirectory().resolve(DIRECTORY).toFile(),
                settings.keySerde().get(),
                settings.valueSerde().get(),
                support.clock(),
                support.metrics());
        return new GlobalTask(program.globals(), builders, environment, settings.task());
    }

    /** The open global stores and their reader, owned by the global thread. */
    record Opened(GlobalTask task, GlobalReader reader) {

        /** Returns the tasks' view of the global stores, if any. */
        static TaskDefinition.GlobalStores stores(Optional<Opened> opened) {
            return opened.isPresent() ? opened.get().task() : TaskDefinition.GlobalStores.NONE;
        }
    }
}
