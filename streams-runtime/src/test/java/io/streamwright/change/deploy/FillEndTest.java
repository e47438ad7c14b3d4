package io.streamwright.change.deploy;

import static com.google.common.util.concurrent.MoreExecutors.directExecutor;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import io.streamwright.Topology;
import io.streamwright.change.fill.LookupWait;
import io.streamwright.control.Fill;
import io.streamwright.control.RecordedFill;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.control.topic.DeploymentWriter;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.loop.Clock;
import io.streamwright.loop.Jitter;
import io.streamwright.topology.Blueprint;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A broker does not list the input of a task that has not done its part of a fill. */
final class FillEndTest {
    private static final RecordedFill FILL = new RecordedFill(
            new Fill(1, Set.of("view"), Set.of(), Set.of(), Map.of()), "topology", Map.of("in", 1), Map.of());

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void inputIsNotListed_fillEndsOnlyIfTheControllerLacksItToo(boolean exists) {
        try (EngineLog log = LogProviders.open("memory:fill-end-" + exists, Map.of())) {
            if (exists) {
                log.topics().create(new TopicSpec("in", 1, Map.of()));
            }
            var writer = new DeploymentWriter(new DeploymentTopic(log, "app"), Clock.system());
            writer.topic().createIfMissing(Map.of());
            writer.update(recorded -> recorded.withFill(FILL));
            Blueprint topology = new Topology().addSource("source", "in").blueprint();
            var transit = new RowTransit(FILL, new LookupWait(topology, "app", Set.of()), topology.tables(), "app");

            new FillEnd(writer, withoutInput(log.topics()), "app", () -> Optional.of(transit), Jitter.NONE)
                    .poll(directExecutor());

            assertThat(writer.readSettled().fill().isPresent()).isEqualTo(exists);
        }
    }

    private static LogAdmin withoutInput(LogAdmin topics) {
        return Proxies.around(LogAdmin.class, topics, (method, _, call) -> switch (method) {
            case "areMadeByOthers" -> true;
            case "names" -> Sets.difference((Set<?>) call.get(), Set.of("in"));
            default -> call.get();
        });
    }
}
