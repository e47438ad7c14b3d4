package io.streamwright.log.embedded.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.log.embedded.coordinator.CoordinatorRecord;
import io.streamwright.log.embedded.coordinator.EndedTransaction;
import io.streamwright.log.embedded.coordinator.InitOutcome;
import io.streamwright.log.embedded.coordinator.Refusal;
import io.streamwright.log.embedded.coordinator.TransactionState;
import io.streamwright.log.embedded.group.FetchOutcome;
import io.streamwright.log.embedded.group.GroupRecord;
import io.streamwright.log.embedded.group.JoinOutcome;
import io.streamwright.log.embedded.partition.PartitionRecord;
import io.streamwright.log.embedded.protocol.GroupId;
import io.streamwright.log.embedded.protocol.MarkerOutcome;
import io.streamwright.log.embedded.protocol.PartitionId;
import io.streamwright.log.embedded.simulation.check.Checker;
import io.streamwright.log.embedded.simulation.check.Checks;
import io.streamwright.log.embedded.simulation.cluster.FaultKind;
import io.streamwright.log.embedded.simulation.cluster.Protocol;
import io.streamwright.log.embedded.simulation.cluster.Response;
import io.streamwright.log.embedded.simulation.cluster.World;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.common.errors.ConcurrentTransactionsException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.OutOfOrderSequenceException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Guards against a simulation that passes only because some fault or protocol path never occurs. */
@Tag("slow")
class EveryFaultStrikesTest {
    private static final int SEEDS = 150;

    private final Set<FaultKind> missingFaults = EnumSet.allOf(FaultKind.class);
    private final Set<EndedTransaction.Cause> missingEndCauses = EnumSet.allOf(EndedTransaction.Cause.class);
    private final Set<Class<?>> missingRecords = new HashSet<>(List.of(
            CoordinatorRecord.IdExpired.class,
            PartitionRecord.ProducersExpired.class,
            GroupRecord.ProducerExpired.class));
    private final Set<Object> missingRetries = new HashSet<>(List.of(
            new InitOutcome.TryLater(TransactionState.PREPARE_COMMIT),
            new InitOutcome.TryLater(TransactionState.PREPARE_ABORT),
            new Refusal.TryLater(TransactionState.PREPARE_COMMIT)));
    private final Set<Class<?>> missingResponses = new HashSet<>(List.of(
            InitOutcome.Fenced.class,
            Refusal.Fenced.class,
            Refusal.TimedOut.class,
            Refusal.UnknownIdentity.class,
            Refusal.Fenced.class,
            Refusal.TimedOut.class,
            Refusal.UnknownIdentity.class,
            MarkerOutcome.AlreadyEnded.class,
            MarkerOutcome.StaleCoordinator.class,
            FetchOutcome.Unstable.class,
            JoinOutcome.Full.class,
            ConcurrentTransactionsException.class,
            InvalidProducerEpochException.class,
            OutOfOrderSequenceException.class,
            UnknownTopicOrPartitionException.class,
            CommitFailedException.class));

    @Test
    void seededRuns_coverEveryFaultAndRecoveryPath() {
        List<Set<?>> missing =
                List.of(missingFaults, missingEndCauses, missingRecords, missingRetries, missingResponses);
        Simulation simulation = new Simulation(Protocol.CORRECT, () -> Checks.allAnd(new Coverage()));

        for (long seed = 0; seed < SEEDS && !missing.stream().allMatch(Set::isEmpty); seed++) {
            simulation.run(seed);
        }

        assertThat(missing).allMatch(Set::isEmpty);
    }

    private final class Coverage implements Checker {
        @Override
        public void faultOccurred(FaultKind fault) {
            missingFaults.remove(fault);
        }

        @Override
        public void responseSent(Object outcome) {
            missingRetries.remove(outcome);
            missingResponses.remove(outcome instanceof Response response ? response.error() : outcome.getClass());
        }

        @Override
        public void coordinatorWrites(World world, CoordinatorRecord record, int leaderEpoch) {
            missingRecords.remove(record.getClass());
            if (record instanceof CoordinatorRecord.IdUpdated updated
                    && updated.metadata().ended() != null) {
                missingEndCauses.remove(updated.metadata().ended().cause());
            }
        }

        @Override
        public void partitionWrites(World world, PartitionId partition, PartitionRecord record) {
            missingRecords.remove(record.getClass());
        }

        @Override
        public void groupWrites(World world, GroupId group, GroupRecord record) {
            missingRecords.remove(record.getClass());
        }
    }
}
