package io.streamwright.transaction.committer;

import io.streamwright.errors.ErrorClassifier;
import io.streamwright.errors.TransactionErrorResponse;
import io.streamwright.log.PartialParticipant;
import io.streamwright.log.client.CompressorSize;
import io.streamwright.log.client.GroupCommitSupport;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.MemberOptions;
import io.streamwright.log.client.WriterLoad;
import io.streamwright.log.simulated.SimulatedClient;
import io.streamwright.log.simulated.SimulatedCluster;
import io.streamwright.log.simulated.Timeline;
import io.streamwright.loop.Jitter;
import io.streamwright.loop.MemoryBudget;
import io.streamwright.loop.SteppedLoops;
import io.streamwright.transaction.ErrorRules;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.UnaryOperator;

/** The shared committers of a group member on a simulated cluster. The test stands in for the tasks. */
final class SteppedCommitters {
    static final long TRANSACTION_TIMEOUT_MS = 2_000;

    private static final long HEAP_BYTES = 1L << 30;
    private static final ErrorRules ERRORS = new ErrorRules(
            ErrorClassifier.standard(), context -> TransactionErrorResponse.retry(), 20_000, 3_000, 10, Jitter.NONE);

    final SimulatedClient client;
    final CommitterResources resources;
    final Committers committers;

    private final SteppedLoops loops = new SteppedLoops();
    private final Timeline clock;

    SteppedCommitters(SimulatedCluster cluster, String instance, Path directory) {
        this(cluster, instance, directory, membership -> membership, support -> support, topics -> topics);
    }

    SteppedCommitters(
            SimulatedCluster cluster,
            String instance,
            Path directory,
            UnaryOperator<GroupMembership> members,
            UnaryOperator<GroupCommitSupport> supports,
            UnaryOperator<LogAdmin> topics) {
        client = cluster.connect(instance);
        clock = cluster.timeline();
        var settings = new CommitterSettings(
                "app", Duration.ofMillis(TRANSACTION_TIMEOUT_MS), Duration.ofMillis(500), 1 << 20, directory, ERRORS);
        resources = new CommitterResources(
                supports.apply(client),
                topics.apply(client.topics()),
                members.apply(client.join(MemberOptions.of("app"), new WithoutTasks())),
                settings,
                clock,
                Set.of());
        committers = new SharedCommitters(
                resources,
                instance,
                new WriterLoad(SharedCommitters.MIN_COUNT, cluster.topics().names(), Set.of(), false),
                CommitCapacity.of(1, new MemoryBudget(OptionalLong.empty(), HEAP_BYTES), CompressorSize.NONE),
                Optional.empty(),
                true,
                loops);
    }

    void step() {
        if (client.isRunning()) {
            clock.onOtherCores(() -> loops.step(clock.monotonicMs()));
        }
    }

    private static final class WithoutTasks implements PartialParticipant {
        @Override
        public byte[] introduce() {
            return new byte[0];
        }

        @Override
        public Map<String, byte[]> lead(Map<String, byte[]> members) {
            return members;
        }

        @Override
        public void assigned(int generation, byte[] part) {}

        @Override
        public void lost() {}

        @Override
        public boolean refused(RuntimeException cause) {
            throw cause;
        }

        @Override
        public void failed(RuntimeException cause) {
            throw cause;
        }
    }
}
