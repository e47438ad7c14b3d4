package io.streamwright.shadow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Preconditions;
import io.streamwright.StreamsConfig;
import io.streamwright.change.command.CommandTime;
import io.streamwright.control.topic.DeploymentTopic;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks a {@code --correct} that is added when a switch is repeated. */
@Tag("slow")
final class InterruptedCorrectionTest extends SwitchFixture {
    @Test
    void correctionIsAddedToAnInterruptedSwitch_asksItsQuestions() {
        startOriginal(sums(in -> in), 1);
        startShadow(sums(in -> in));
        interrupt(tool(), "is retired");
        Map<Object, Object> settings = new HashMap<>(shadow.settingsOfTools());
        settings.put(StreamsConfig.DEPLOYMENT_ACCEPTED_CHANGES_CONFIG, "output:out");
        ShadowSwitch repeated = tool(settings).correcting(Set.of("out"));

        assertThatThrownBy(repeated::plan).hasMessageContaining("--accept other-producers");
        assertThatThrownBy(() -> run(repeated)).hasMessageContaining("--accept other-producers");
        run(tool().correcting(Set.of("out")));
        assertThat(lines).anyMatch(line -> line.contains("other producers"));
    }

    @Test
    void addedCorrectionIsInterruptedToo_nextRunFinishesIt() {
        startOriginal(sums(in -> in), 1);
        startShadow(sums(in -> in.mapValues(value -> 2 * value)));
        interrupt(tool(), "is retired");
        interrupt(tool().correcting(Set.of("out")), "and its copy");

        run(tool());

        assertThat(values("out")).containsExactly(1L, 2L);
    }

    @Test
    void correctionIsAddedToAFinishedSwitch_warnsThatItIsTooLate() {
        startOriginal(sums(in -> in), 1);
        startShadow(sums(in -> in.mapValues(value -> 2 * value)));
        run(tool());
        lines.clear();
        ShadowSwitch late = tool().correcting(Set.of("out"));

        assertThat(late.run(Duration.ofMinutes(1), time())).isFalse();

        assertThat(values("out")).containsExactly(1L);
        assertThat(lines)
                .hasSize(2)
                .anyMatch(line -> line.contains("too late"))
                .anyMatch(line -> line.endsWith("streamwright mend out"));
        assertThat(late.plan()).containsAll(lines);
    }

    @Test
    void finishedSwitchIsRepeatedWithItsCorrection_warnsOfNothing() {
        startOriginal(sums(in -> in), 1);
        startShadow(sums(in -> in.mapValues(value -> 2 * value)));
        ShadowSwitch correcting = tool().correcting(Set.of("out"));
        run(correcting);
        lines.clear();

        assertThat(correcting.run(Duration.ofMinutes(1), time())).isFalse();

        assertThat(lines).isEmpty();
    }

    private void interrupt(ShadowSwitch tool, String lastWords) {
        assertThatThrownBy(() -> run(tool.withProgress(line -> Preconditions.checkState(!line.endsWith(lastWords)))))
                .hasMessageContaining("unfinished");
    }

    @Test
    void correctionIsAddedOnceTheShadowWritesTheOutput_warnsThatItIsTooLate() {
        startOriginal(sums(in -> in), 1);
        startShadow(sums(in -> in));
        var image = new DeploymentTopic(shadow.cluster().connect("reader"), "next");
        var failing = new CommandTime(shadow.cluster().timeline(), waitMs -> {
            Preconditions.checkState(!image.read().isLive());
            shadow.runFor(waitMs);
        });
        assertThatThrownBy(() -> tool().run(Duration.ofMinutes(1), failing)).hasMessageContaining("unfinished");

        run(tool().correcting(Set.of("out")));

        assertThat(lines).anyMatch(line -> line.startsWith("WARNING: output out may differ"));
    }
}
