package io.streamwright.harness.chaos;

import io.streamwright.examples.Console;
import io.streamwright.examples.DataDirectory;
import io.streamwright.examples.ledger.CommittedRecords;
import io.streamwright.examples.ledger.LedgerJob;
import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Ledger topics on the embedded log, which runs inside the single ledger process and is killed with it. */
record EmbeddedLedgerLog(DataDirectory data) implements LedgerLog {
    @Override
    public String place() {
        return data.logAddress();
    }

    @Override
    public int ledgers() {
        return 1;
    }

    @Override
    public List<String> optionsOf(int number) {
        return List.of("--data", data.path().toString());
    }

    @Override
    public boolean audit(Optional<String> databaseUrl, Console console) throws IOException, InterruptedException {
        try (LogClient log = Logs.open(data.logAddress(), Map.of())) {
            return LedgerJob.audit(log, data.logAddress(), CommittedRecords.on(log), databaseUrl, console);
        }
    }

    @Override
    public void close() {
        // the processes that had the log open are gone
    }
}
