package io.streamwright.transaction.committer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.GroupCommitSupport;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.log.simulated.SimulatedClient;
import io.streamwright.log.simulated.SimulatedCluster;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.SimulatedInstance;
import io.streamwright.task.Task;
import java.nio.file.Path;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OwnCommitterTest {
    @Test
    void instanceIsExpelledBeforeItOpensItsTask_doesNotOpenTheId(@TempDir Path directory) {
        var builder = new StreamsBuilder();
        builder.stream("in").to("out");
        var settings = new Properties();
        settings.put(StreamsConfig.TRANSACTION_SCOPE_CONFIG, StreamsConfig.TRANSACTION_SCOPE_TASK);
        try (var app = new SimulatedApp(builder.build(), settings, directory, 0)) {
            app.createTopic("in", 1);
            app.createTopic("out", 1);
            SimulatedInstance zombie = app.instances().get(0);
            var client = new AtomicReference<SimulatedClient>();
            zombie.wrapClients(log -> {
                client.set((SimulatedClient) log.groupCommit());
                return log;
            });
            app.start();
            zombie.stallCommitters(SimulatedCluster.SESSION_TIMEOUT_MS);
            app.runUntil("it has the task", () -> !zombie.tasks().isEmpty());
            app.addInstance();
            SimulatedInstance next = app.instances().get(1);

            zombie.pause(2 * SimulatedCluster.SESSION_TIMEOUT_MS);
            next.start();
            app.runFor(3 * SimulatedCluster.SESSION_TIMEOUT_MS);

            assertThat(next.tasks()).hasSize(1);
            assertThat(client.get().writersOpened()).isZero();
        }
    }

    @Test
    void idIsInDoubtAndItsSpareIsDenied_taskStartsWhenTheDoubtHasPassed(@TempDir Path directory) {
        var builder = new StreamsBuilder();
        builder.stream("in").to("out");
        var settings = new Properties();
        settings.put(StreamsConfig.TRANSACTION_SCOPE_CONFIG, StreamsConfig.TRANSACTION_SCOPE_TASK);
        var denials = new AtomicInteger();
        try (var app = new SimulatedApp(builder.build(), settings, directory, 0)) {
            app.createTopic("in", 1);
            app.createTopic("out", 1);
            SimulatedInstance instance = app.instances().get(0);
            instance.wrapClients(log -> Proxies.mapping(
                    EngineLog.class, log, "groupCommit", (GroupCommitSupport real) -> denyingSpares(real, denials)));
            app.start();

            app.runUntil("the task runs", () -> instance.tasks().stream().anyMatch(Task::isRunning));

            assertThat(denials).hasValue(2);
        }
    }

    /** Keeps a task's own id in doubt until a spare one has been denied twice. */
    private static GroupCommitSupport denyingSpares(GroupCommitSupport support, AtomicInteger denials) {
        Set<TopicPartition> output = Set.of(new TopicPartition("out", 0));
        return Proxies.around(GroupCommitSupport.class, support, (method, arguments, call) -> {
            if (method.equals("openSharedWriter")
                    && ((WriterOptions) arguments[0]).transactionalId().contains("-committer-")) {
                denials.incrementAndGet();
                throw new TransactionalIdAuthorizationException("denied");
            }
            if (method.equals("settle") && denials.get() < 2) {
                return Maps.toMap(
                        Sets.filter((Set<?>) arguments[0], id -> id.toString().endsWith("-0_0")), id -> output);
            }
            return method.equals("inDoubt") ? output : call.get();
        });
    }
}
