package io.streamwright.store.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.loop.ManualClock;
import io.streamwright.loop.MemoryBudget;
import java.time.Duration;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

final class FreedMemoryTest {
    private final ManualClock clock = new ManualClock();

    @Test
    @EnabledOnOs(OS.LINUX)
    void containerIsFull_trimsOncePerInterval() {
        FreedMemory memory = within(OptionalLong.of(1 << 20));

        assertThat(memory.returnIfNeeded()).isTrue();
        assertThat(memory.returnIfNeeded()).isFalse();
        clock.advance(Duration.ofMillis(100));
        assertThat(memory.returnIfNeeded()).isTrue();
    }

    @Test
    void containerHasRoomOrNoKnownLimit_doesNotTrim() {
        assertThat(within(OptionalLong.of(1L << 36)).returnIfNeeded()).isFalse();
        assertThat(within(OptionalLong.empty()).returnIfNeeded()).isFalse();
    }

    private FreedMemory within(OptionalLong totalBytes) {
        return new FreedMemory(new MemoryBudget(totalBytes, 0), clock);
    }
}
