package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.loop.ManualClock;
import io.streamwright.runtime.status.RestoreReports;
import io.streamwright.testing.Warnings;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The lines that tell an operator what an instance does. */
final class StatusLogTest extends StandstillFixture {

    @BeforeEach
    void connect() {
        connect("memory:" + id);
    }

    @Test
    void start_logsASummaryAndTheSettings_withoutSecrets() {
        List<String> lines = Warnings.infoOf(RunningApp.class, text -> {
            try (StreamsApp app = app(sum(), "disk", "inspect.token", "s3cret", "db.login", "s3cret")) {
                app.start();
            }
        });

        assertThat(lines).hasSize(2).noneMatch(line -> line.contains("s3cret"));
        assertThat(lines.get(0)).contains("starts tasks=1 log=memory:", "threads=1 stores=1 internal.topics=1");
        assertThat(lines.get(1)).contains("commit.interval.ms=20", "db.login=[hidden]", "inspect.token=[hidden]");
    }

    @Test
    void summary_countsEachRecordOnce_andSaysWhatTasksWaitFor() {
        writeOnes(3);

        List<String> lines = Warnings.infoOf("io.streamwright.runtime.PeriodicSummary", text -> {
            try (StreamsApp app = app(copy(), "disk", "log.summary.interval.ms", "1")) {
                app.start();
                awaitTask(app, FIRST, task -> task.records() == 3);
                app.pause();
                soon().until(() -> text.get().split("task 0_0: Fetches no input", -1).length > 2);
            }
        });

        assertThat(lines.stream()
                        .filter(line -> line.contains(" records="))
                        .mapToInt(line -> Integer.parseInt(line.replaceAll(".* records=(\\d+) .*", "$1")))
                        .sum())
                .isEqualTo(3);
        assertThat(lines).anyMatch(line -> line.endsWith("tasks=1 waiting.for={PAUSED=1} role=production"));
    }

    @Test
    void longRestore_logsItsProgressWithAnEstimate_everyTenSeconds() {
        var clock = new ManualClock();
        var reports = new RestoreReports(clock);

        List<String> lines = Warnings.infoOf("io.streamwright.runtime.RestoreReports", text -> {
            reports.started(STORE, changelog, 5_000, 105_000);
            for (int second = 1; second <= 25; second++) {
                clock.setMs(second * 1_000L);
                reports.restored(STORE, changelog, 5_000 + second * 1_000L, 1_000);
            }
        });

        String prefix = "restoring store rows from " + changelog + ": ";
        assertThat(lines).hasSize(3);
        assertThat(lines.get(1)).endsWith(prefix + "10 % done, 90,000 offsets left, about 1 min 30 s");
        assertThat(lines.get(2)).endsWith(prefix + "20 % done, 80,000 offsets left, about 1 min 20 s");
    }
}
