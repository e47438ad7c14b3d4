package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.log.TopicSpec;
import io.streamwright.runtime.topics.Limitations;
import io.streamwright.testing.Warnings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An internal topic that was created by hand, or by a mirror, has inherited {@code LogAppendTime} from its cluster. */
@Tag("broker")
final class InternalTimestampsTest extends RestoreFixture {
    private static final String TYPE = "message.timestamp.type";

    @Test
    void changelogHasLogAppendTime_startWarnsUntilItIsAltered() {
        connect(LogKind.KAFKA);
        String topic = changelog.topic();
        harness.log()
                .topics()
                .create(new TopicSpec(topic, 1, Map.of("cleanup.policy", "compact", TYPE, "LogAppendTime")));
        assertThat(warningsOfAStart())
                .singleElement()
                .asString()
                .contains("topics alter " + topic + " --config " + TYPE + "=CreateTime");

        harness.log().topics().alterConfig(topic, Map.of(TYPE, "CreateTime"), Set.of());

        assertThat(warningsOfAStart()).isEmpty();
    }

    private List<String> warningsOfAStart() {
        try (StreamsApp app = app(sum(), "disk")) {
            return Warnings.of(Limitations.class, app::start);
        }
    }
}
