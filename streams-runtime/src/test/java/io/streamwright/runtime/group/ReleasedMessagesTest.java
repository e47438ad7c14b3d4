package io.streamwright.runtime.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.assign.GroupFormat;
import io.streamwright.assign.Instance;
import io.streamwright.assign.MemberAssignment;
import io.streamwright.assign.MemberAssignment.GroupTasks;
import io.streamwright.assign.MemberState;
import io.streamwright.assign.Readiness;
import io.streamwright.processor.TaskId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Pins the messages between instances. So that an upgrade can roll, a later format must read these bytes, and may only append fields. */
final class ReleasedMessagesTest {
    @ParameterizedTest
    @CsvSource({
        "ABLE, 000441424c45",
        "STALLED, 00075354414c4c4544",
        "WITHDRAWN, 000957495448445241574e",
        "SIGNED_OFF, 000a5349474e45445f4f4646"
    })
    void heartbeat_hasTheReleasedBytes(Heartbeat.Status status, String statusHex) {
        var heartbeat = new Heartbeat("a", "m", 2, 3, status, Set.of(5, 4));
        byte[] released =
                bytes("01 000161 00016d 0000000000000002 0000000000000003", statusHex, "00000002 00000004 00000005");

        assertThat(Heartbeat.parse(ByteBuffer.wrap(released))).contains(heartbeat);
        assertThat(heartbeat.toBytes()).isEqualTo(released);
    }

    @Test
    void subscription_hasTheReleasedBytes() {
        var instance = new Instance(new UUID(1, 2), 3, "a:1", "rack", Map.of("zone", "z"), "hash", "a:2");
        var state = new MemberState(instance, 7, tasks(1), Map.of(new TaskId(0, 2), 9L), "stop", Readiness.READY);
        byte[] released = bytes(
                "0006 00000000000000010000000000000002", // version, process
                "00000007 00000003 00000001 0003305f31", // generation, workers, tasks
                "0003613a31 00047261636b 00000001 00047a6f6e65 00017a", // host, rack, tags
                "00000001 0003305f32 0000000000000009", // positions
                "000473746f70 000468617368 0003613a32 00055245414459"); // stop, topology hash, query host, readiness

        assertThat(GroupFormat.readState(released)).isEqualTo(state);
        assertThat(GroupFormat.write(state)).isEqualTo(released);
    }

    @Test
    void assignment_hasTheReleasedBytes() {
        var assignment = new MemberAssignment(
                tasks(1),
                tasks(2),
                Map.of("a:1", tasks(3)),
                Map.of("b:1", tasks(4)),
                Duration.ofMillis(9),
                "stop",
                Set.of("in"),
                "no",
                new GroupTasks(Map.of("a:2", tasks(5)), Map.of("b:2", tasks(6)), tasks(7)));
        byte[] released = bytes(
                "0006 00000001 0003305f31 00000001 0003305f32", // version, active and standby tasks
                "00000001 0003613a31 00000001 0003305f33", // active tasks by host
                "00000001 0003623a31 00000001 0003305f34", // standby tasks by host
                "0000000000000009 000473746f70", // next rebalance, stop
                "00000001 0002696e 00026e6f 000468617368", // matching topics, refusal, topology hash
                "00000001 0003613a32 00000001 0003305f35", // active tasks by query host
                "00000001 0003623a32 00000001 0003305f36", // standby tasks by query host
                "00000001 0003305f37"); // moving tasks

        assertThat(GroupFormat.readPart(released, "hash")).contains(assignment);
        assertThat(GroupFormat.write(assignment, "hash")).isEqualTo(released);
    }

    @Test
    void messageOfAMemberThatCannotReadTheRecord_isRefused() {
        byte[] released = bytes("0005 00000000000000010000000000000002");

        assertThatThrownBy(() -> GroupFormat.readState(released)).hasMessageContaining("Stop the instances");
        assertThatThrownBy(() -> GroupFormat.readPart(released, "hash")).hasMessageContaining("Stop the instances");
    }

    private static Set<TaskId> tasks(int partition) {
        return Set.of(new TaskId(0, partition));
    }

    private static byte[] bytes(String... hex) {
        return HexFormat.of().parseHex(String.join("", hex).replace(" ", ""));
    }
}
