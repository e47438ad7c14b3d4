package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.testing.FaultyLog;
import org.junit.jupiter.api.AfterEach;

/** Instances in a group that the test directs, on a log in memory that fails when it is told to. */
abstract class SharedGroupFixture extends SharedTasksFixture {
    final SharedGroup group = new SharedGroup();
    final FaultyLog log = FaultyLog.over(group);

    @Override
    final AppHarness open() {
        return new AppHarness(directory, log);
    }

    /** One record after the other, each committed by itself: instances come and go between them. */
    @Override
    final void write(String value) {
        KEYS.forEach(key -> harness.write(id + "-in", key, value));
    }

    @AfterEach
    @Override
    final void closeAll() {
        log.clear();
        super.closeAll();
        group.close();
        assertThat(group.failures()).isEmpty();
    }
}
