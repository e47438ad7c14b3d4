package io.streamwright.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** All shutdown steps run, even if some throw. */
final class LastStepsTest {
    private final List<String> taken = new ArrayList<>();

    private Runnable step(String name) {
        return () -> taken.add(name);
    }

    @Test
    void stepsThatFail_keepNoOtherFromBeingTaken_andTheFirstFailureIsThrownWithTheRest() {
        IllegalStateException first = new IllegalStateException("first");
        List<Runnable> steps = List.of(
                step("a"),
                () -> {
                    throw first;
                },
                step("b"),
                () -> {
                    throw new AssertionError("second");
                },
                step("c"));

        assertThatThrownBy(() -> LastSteps.take(steps)).isSameAs(first);

        assertThat(taken).containsExactly("a", "b", "c");
        assertThat(first.getSuppressed())
                .singleElement()
                .satisfies(second -> assertThat(second).hasRootCauseMessage("second"));
    }

    @Test
    void earlierFailure_staysTheFirst() {
        IllegalStateException earlier = new IllegalStateException("earlier");
        List<Runnable> steps = List.of(() -> {
            throw new IllegalArgumentException("later");
        });

        assertThat(LastSteps.take(steps, earlier)).isSameAs(earlier);

        assertThat(earlier.getSuppressed()).hasSize(1);
        assertThat(LastSteps.take(List.of(step("a")), null)).isNull();
    }
}
