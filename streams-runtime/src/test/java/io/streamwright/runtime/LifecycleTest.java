package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import io.streamwright.loop.Clock;
import io.streamwright.runtime.status.StatusBoard;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LifecycleTest {
    /** The membership's thread is no worker, and may call the handler before the application is assembled. */
    @Test
    void threadInsideTheHandler_isOneThatMustNotAwaitTheShutdown() {
        var lifecycle = new Lifecycle("app", new StatusBoard(Clock.system()), new Cleanup());
        List<Boolean> ownThread = new ArrayList<>();
        lifecycle.handler(failure -> {
            ownThread.add(lifecycle.isOwnThread());
            return StreamThreadExceptionResponse.REPLACE_THREAD;
        });

        assertThat(lifecycle.shouldRetry(new IllegalStateException("no ACL"))).isTrue();

        assertThat(ownThread).containsExactly(true);
        assertThat(lifecycle.isOwnThread()).isFalse();
    }
}
