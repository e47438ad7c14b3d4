package io.streamwright.runtime;

import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.change.shadow.ShadowTopology;
import io.streamwright.log.client.EngineLog;
import io.streamwright.loop.Clock;
import io.streamwright.loop.Jitter;
import io.streamwright.metrics.AppMetrics;
import io.streamwright.runtime.query.LocalTasks;
import io.streamwright.runtime.reading.Supervisor;
import io.streamwright.runtime.status.ErrorTimeline;
import io.streamwright.runtime.status.RestoreReports;
import io.streamwright.runtime.status.StatusBoard;
import io.streamwright.topology.Blueprint;
import io.streamwright.transaction.ErrorListener;
import io.streamwright.transaction.ErrorRules;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The topology and the settings with which the processes of a {@link SimulatedApp} start. */
record SimulatedProgram(Blueprint blueprint, StreamsConfig config, Clock clock) {
    static SimulatedProgram of(Topology topology, StreamsConfig config, Clock clock) {
        return new SimulatedProgram(
                ShadowTopology.of(topology.blueprint(config), topology.settings(config)),
                topology.settings(config),
                clock);
    }

    /** Returns services that draw no random numbers. */
    AppServices services(UUID id, Path directory, ErrorListener listener, Supervisor supervisor) {
        RuntimeSettings given = RuntimeSettings.of(config, new ErrorTimeline(clock));
        ErrorRules errors = given.workers().errors();
        var settings = new RuntimeSettings(
                given.applicationId(),
                new InstanceIdentity(id, "client"),
                given.logAddress(),
                given.configs(),
                directory,
                new WorkerSettings(
                        "app",
                        given.workers().count(),
                        given.workers().pollMs(),
                        given.workers().purgeIntervalMs(),
                        new ErrorRules(
                                errors.classifier(),
                                errors.handler(),
                                errors.taskTimeoutMs(),
                                errors.requestTimeoutMs(),
                                errors.retryBackoffMs(),
                                Jitter.NONE,
                                listener)),
                given.offsetReset(),
                given.keySerde(),
                given.valueSerde(),
                given.extraRetentionMs(),
                given.snapshots(),
                given.task());
        return new AppServices(
                blueprint,
                settings,
                clock,
                supervisor,
                new AppMetrics(settings.applicationId(), config.metricConfig(), List.of(), false),
                new StatusBoard(clock),
                new LocalTasks(),
                new RestoreReports(clock));
    }

    /** Returns the definitions of the tasks for an audit, apart from all instances. */
    TaskDefinitions definitions(Path directory, EngineLog log) {
        return new TaskDefinitions(services(new UUID(0, 0), directory, ErrorListener.NONE, new Failures()), log);
    }

    /** Keeps the first failure for which an instance would stop. */
    static final class Failures implements Supervisor {
        private RuntimeException first;
        private boolean isClosing;

        @Override
        public boolean shouldRetry(RuntimeException failure) {
            shutDown(failure);
            return false;
        }

        @Override
        public void shutDown(RuntimeException failure) {
            if (first == null) {
                first = failure;
            }
        }

        /** Allows no thread for standby tasks, which would not be a simulated one. */
        @Override
        public boolean tryAddThread(String name) {
            return name.contains("-worker-") && !isClosing;
        }

        /** Allows no further threads, as the real life cycle does, since nobody would ask them to close. */
        void beginClosing() {
            isClosing = true;
        }

        Optional<RuntimeException> first() {
            return Optional.ofNullable(first);
        }
    }
}
