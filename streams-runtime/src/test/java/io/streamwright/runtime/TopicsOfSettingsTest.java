package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.StreamsConfig;
import io.streamwright.settings.Strictness;
import io.streamwright.testing.Warnings;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A setting names a topic that does not exist, on a log that creates none. */
final class TopicsOfSettingsTest extends RestoreFixture {
    private static final String AUTO_CREATE = "embedded.auto.create.topics";

    @BeforeEach
    void writeInput() {
        connect(LogKind.EMBEDDED);
        writeOnes(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"errors.dead.letter.queue.topic.name", "late.records.topic"})
    void startIsRefused_untilTheTopicIsCreated(String setting) throws InterruptedException {
        try (StreamsApp app = app(sum(), "disk", AUTO_CREATE, "false", setting, "rejected")) {
            assertThatThrownBy(app::start).hasMessageContaining("topic rejected of " + setting + " does not exist");
        }

        harness.createTopic("rejected", 1);

        assertThat(run(sum(), "disk", AUTO_CREATE, "false", setting, "rejected"))
                .isEqualTo(Map.of("a", "1"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"errors.dead.letter.queue.topic.name", "late.records.topic"})
    void checksAreLenient_startWarns(String setting) throws InterruptedException {
        try (StreamsApp app =
                app(sum(), "disk", AUTO_CREATE, "false", setting, "rejected", StreamsConfig.STRICT_CONFIG, "false")) {
            assertThat(Warnings.of(Strictness.class, app::start))
                    .singleElement()
                    .asString()
                    .contains("topic rejected of " + setting);
            assertThat(rows(app, STORE)).isEqualTo(Map.of("a", "1"));
        }
    }
}
