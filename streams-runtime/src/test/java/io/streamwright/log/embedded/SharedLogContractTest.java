package io.streamwright.log.embedded;

import io.streamwright.log.LogContractTest;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.embedded.shared.SharedDirectory;
import io.streamwright.log.embedded.socket.ServedLog;
import io.streamwright.log.embedded.storage.MemoryLogStorage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;

/** The contract for a client that is not an application, in the process that owns the directory. */
class SharedLogContractTest extends LogContractTest {
    private final FakeClock clock = new FakeClock();
    private final MemoryLogStorage storage = new MemoryLogStorage("shared");

    @TempDir
    Path directory;

    ServedLog openLog() {
        return new DirectoryLog(EmbeddedLog.start(storage, EmbeddedLogSettings.DEFAULT, clock), List.of());
    }

    @Override
    protected EngineLog open() {
        SharedDirectory shared = new SharedDirectory(directory);
        return shared.client(this::openLog, shared::close);
    }

    @Override
    public void passTime(Duration duration) {
        clock.advance(duration);
    }
}
