package io.streamwright.runtime.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.TaskMetadata;
import io.streamwright.ThreadMetadata;
import io.streamwright.Topology;
import io.streamwright.assign.MemberAssignment;
import io.streamwright.assign.TaskSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.loop.Owner;
import io.streamwright.processor.TaskId;
import io.streamwright.state.HostInfo;
import io.streamwright.store.view.TaskView;
import io.streamwright.topology.SubTopology;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A program for Kafka Streams expects one entry for each stream thread, and finds the standby tasks there. */
final class StandbyMetadataTest {
    @Test
    void standbyTasks_areListedWithTheWorkers(@TempDir Path directory) {
        SubTopology part = new Topology()
                .addSource("source", "in")
                .blueprint()
                .subTopologies()
                .get(0);
        List<TaskId> ids = List.of(new TaskId(0, 0), new TaskId(0, 1));
        var tasks = new LocalTasks();
        tasks.allTasks(ids.stream().map(id -> new TaskSpec(id, part, Map.of())).toList());
        tasks.assigned(
                new MemberAssignment(Set.of(), Set.copyOf(ids), Map.of(), Map.of(), Duration.ZERO, "", Set.of(), ""));
        tasks.opened(new TaskView(ids.get(0), new Owner("stores")));
        var metadata = new MetadataQueries(null, tasks, new Running(), "app", HostInfo.unavailable());
        var workers = List.of(new WorkerTasks("one", List.of(), Set.of()), new WorkerTasks("two", List.of(), Set.of()));

        try (EngineLog log = LogProviders.open("embedded:" + directory, Map.of())) {
            Set<ThreadMetadata> threads = metadata.workers(workers, log, "client");

            assertThat(threads)
                    .extracting(thread -> thread.standbyTasks().stream()
                            .map(TaskMetadata::taskId)
                            .toList())
                    .containsExactlyInAnyOrder(List.of(ids.get(0)), List.of(ids.get(1)));
        }
    }

    private static final class Running implements AppStatus {
        @Override
        public boolean hasNotStarted() {
            return false;
        }

        @Override
        public boolean hasEnded() {
            return false;
        }

        @Override
        public String describe() {
            return "running";
        }
    }
}
