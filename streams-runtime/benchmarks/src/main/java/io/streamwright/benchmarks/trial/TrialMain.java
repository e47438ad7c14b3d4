package io.streamwright.benchmarks.trial;

import io.streamwright.benchmarks.data.FailingStep;
import io.streamwright.benchmarks.data.Json;
import io.streamwright.benchmarks.data.Probe;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;

/** The main class of the measured JVM. Each argument is a file with a {@link Trial} as JSON, and they run in order. */
public final class TrialMain {
    /** In a recovery trial, user code throws this many records after the state is full. */
    public static final int RECORDS_BEFORE_FAILURE = 500;

    private TrialMain() {}

    public static void main(String[] args) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            // Kafka Streams rethrows the exception for which it has replaced a thread.
            if (!(failure.getCause() instanceof FailingStep.TaskFailure)) {
                fail(failure);
            }
        });
        Semaphore requests = new Semaphore(0);
        Thread watchdog = new Thread(() -> followDriver(requests), "watchdog");
        watchdog.start();
        for (String file : args) {
            Trial trial = Json.read(Files.readAllBytes(Path.of(file)), Trial.class);
            if (trial.mode() == Trial.Mode.RECOVERY) {
                Probe.failAt((long) trial.input().keys() + RECORDS_BEFORE_FAILURE);
                trial.engine().start(trial);
                watchdog.join();
            }
            Object result = switch (trial.mode()) {
                case LATENCY -> Latency.measure(trial);
                case INSPECTED -> PageCost.measure(trial);
                case FAILING -> FailureCost.measure(trial);
                case DRIVEN, BACKLOG ->
                    trial.settings().containsKey(EngineSettings.THREAD_USE)
                            ? ThreadUse.measure(trial, requests)
                            : Footprint.measure(trial, requests);
                case SUSTAINED -> SustainedRun.measure(trial);
                default -> Throughput.measure(trial);
            };
            Files.write(trial.resultFile(), Json.write(result));
        }
        System.exit(0);
    }

    /** Ends the trial at once, without a result. */
    public static void fail(Throwable failure) {
        failure.printStackTrace();
        Runtime.getRuntime().halt(1);
    }

    /** Each byte on standard input requests a result. The input closes when the driver ends, even if it is killed. */
    private static void followDriver(Semaphore requests) {
        try {
            while (System.in.read() >= 0) {
                requests.release();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Runtime.getRuntime().halt(1);
    }
}
