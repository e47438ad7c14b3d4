package io.streamwright.assign;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.processor.TaskId;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

final class PartitionOwnersTest {
    private static final TaskId FIRST = new TaskId(0, 0);
    private static final TaskId SECOND = new TaskId(0, 1);

    @Test
    void movingTask_belongsToTheMemberThatStillHasItOpen() {
        assertThat(PartitionOwners.of(
                        Map.of("giver", holding(FIRST, SECOND), "taker", holding()),
                        Map.of("giver", running(FIRST), "taker", running()),
                        Set.of(FIRST, SECOND),
                        PartitionOwnersTest::inputs))
                .isEqualTo(Map.of("giver", Set.of(new TopicPartition("in", 0), new TopicPartition("in", 1))));
    }

    @Test
    void refusedMember_getsNoPartitions() {
        byte[] refused = GroupFormat.write(MemberAssignment.refused("another topology"), "");

        assertThat(PartitionOwners.of(
                        Map.of("other", holding(FIRST)),
                        Map.of("other", refused),
                        Set.of(FIRST, SECOND),
                        PartitionOwnersTest::inputs))
                .isEmpty();
    }

    private static Set<TopicPartition> inputs(TaskId task) {
        return Set.of(new TopicPartition("in", task.partition()));
    }

    private static byte[] holding(TaskId... tasks) {
        var instance = new Instance(new UUID(1, 2), 1, "", "", Map.of(), "", "");
        return GroupFormat.write(new MemberState(instance, 7, Set.of(tasks), Map.of(), "", Readiness.READY));
    }

    private static byte[] running(TaskId... tasks) {
        return GroupFormat.write(
                new MemberAssignment(Set.of(tasks), Set.of(), Map.of(), Map.of(), Duration.ZERO, "", Set.of(), ""), "");
    }
}
