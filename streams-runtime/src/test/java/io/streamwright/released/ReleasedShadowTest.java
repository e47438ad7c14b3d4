package io.streamwright.released;

import static io.streamwright.released.Payments.LIMIT;
import static io.streamwright.released.Payments.catchUp;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.drain.ApplicationDrain;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.shadow.ComparedOutput;
import io.streamwright.shadow.ShadowComparison;
import io.streamwright.shadow.ShadowSwitch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that this build continues before, within and after a switch of a released build. Each writer precedes its tests. */
class ReleasedShadowTest {
    /** The shadow begins with a savepoint, so only the original has the first result. */
    static void writeShadow(Path directory) throws InterruptedException {
        try (var payments = Payments.create(directory)) {
            payments.pay("1");
            Payments.run(payments.original());
            payments.save();
            payments.restore(payments.shadow(), "savepoint");
            Payments.run(payments.shadow());
            payments.pay("10");
            Payments.run(payments.original());
            Payments.run(payments.shadow());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"c84da666", "049d7639", "1daf23ee"})
    void shadow_agreesSinceItsSavepointAndTakesOver(String release, @TempDir Path directory) throws Exception {
        try (var payments = Payments.unzip(release, "shadow", directory);
                StreamsApp original = Payments.application(payments.original());
                StreamsApp shadow = Payments.application(payments.shadow())) {
            payments.pay("100");
            catchUp(original);
            catchUp(shadow);
            assertThat(ShadowComparison.of(payments.shadow())
                            .only(Set.of("sums"))
                            .withEvents(Set.of("sums"))
                            .withSettleTime(Duration.ZERO)
                            .run())
                    .singleElement()
                    .satisfies(output -> {
                        assertThat(output.hasDifferences()).isFalse();
                        assertThat(output.count(ComparedOutput.Finding.AGREES)).isEqualTo(2);
                    });

            assertThat(ShadowSwitch.of(payments.shadow()).run(LIMIT)).isTrue();
            payments.pay("1000");
            catchUp(shadow);

            assertThat(payments.sums()).containsExactly("1", "11", "111", "1111");
        }
    }

    /** Halts when the original is retired, and the shadow still waits at the cut. */
    static void writeHalfSwitched(Path directory) throws InterruptedException {
        try (var payments = Payments.create(directory);
                StreamsApp original = Payments.application(payments.original());
                StreamsApp shadow = Payments.application(payments.shadow())) {
            payments.pay("1");
            catchUp(original);
            catchUp(shadow);
            ShadowSwitch.of(payments.shadow())
                    .withProgress(step -> {
                        if (step.endsWith("is retired")) {
                            Release.halt();
                        }
                    })
                    .run(LIMIT);
            throw new IllegalStateException("the switch has not reported the retirement");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"c84da666", "049d7639", "1daf23ee"})
    void interruptedSwitch_staysAtTheCutUntilItIsRepeated(String release, @TempDir Path directory) throws Exception {
        try (var payments = Payments.unzip(release, "half-switched", directory);
                StreamsApp shadow = Payments.application(payments.shadow())) {
            payments.pay("10");
            Payments.startDrained(shadow);
            assertThatThrownBy(ApplicationDrain.of(payments.shadow())::resume).hasMessageContaining("switch");
            assertThat(payments.sums()).containsExactly("1");

            assertThat(ShadowSwitch.of(payments.shadow()).run(LIMIT)).isTrue();
            catchUp(shadow);

            assertThat(payments.sums()).containsExactly("1", "11");
        }
    }

    static void writeRetired(Path directory) throws InterruptedException {
        try (var payments = Payments.create(directory);
                StreamsApp original = Payments.application(payments.original());
                StreamsApp shadow = Payments.application(payments.shadow())) {
            payments.pay("1");
            catchUp(original);
            catchUp(shadow);
            ShadowSwitch.of(payments.shadow()).run(LIMIT);
            payments.pay("10");
            catchUp(shadow);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"c84da666", "049d7639", "1daf23ee"})
    void retiredApplication_refusesToStart(String release, @TempDir Path directory) throws Exception {
        try (var payments = Payments.unzip(release, "retired", directory);
                StreamsApp app = Payments.application(payments.original())) {
            assertThatThrownBy(app::start)
                    .hasMessageContaining("application blue is retired, and green has its outputs");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"c84da666", "049d7639", "1daf23ee"})
    void successor_writesTheRealOutputWithOrWithoutItsShadowSetting(String release, @TempDir Path directory)
            throws Exception {
        try (var payments = Payments.unzip(release, "retired", directory)) {
            payments.pay("100");
            Payments.run(payments.shadow());
            payments.pay("1000");
            Payments.run(payments.settingsOf("green"));

            assertThat(payments.sums()).containsExactly("1", "11", "111", "1111");
        }
    }
}
