package io.streamwright.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SamplerTest {
    private final Sampler sampler = new Sampler();

    @Test
    void frequentEvents_areAllCounted_andAboutOneInAThousandIsSelected() {
        sampler.restart();

        assertThat(selectedAmong(1_000_000)).isBetween(950L, 1_000L);
        assertThat(sampler.count()).isEqualTo(1_000_000);
    }

    @Test
    void firstEventAfterARestart_isSelected_evenAfterABurst() {
        sampler.restart();
        selectedAmong(10_000);

        sampler.restart();

        assertThat(sampler.next()).isTrue();
    }

    @Test
    void unpublishedSampler_selectsNothing() {
        assertThat(selectedAmong(10_000)).isZero();
    }

    private long selectedAmong(int events) {
        return IntStream.range(0, events).filter(any -> sampler.next()).count();
    }
}
