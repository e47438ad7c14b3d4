package io.streamwright.benchmarks.trial;

import io.streamwright.benchmarks.data.Dataset;
import io.streamwright.benchmarks.data.Probe;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The work done and the resources used in the measured interval of a trial.
 *
 * @param steps all steps up to the end of the interval; the committed output must account for them
 * @param peakRssMegabytes over the life of the process; NaN without Linux's {@code /proc}
 */
public record Throughput(
        long steps,
        double records,
        double seconds,
        double cpuSeconds,
        double brokerCpuSeconds,
        double jitSeconds,
        double peakRssMegabytes) {
    static final Duration UNLIMITED = Duration.ofDays(1); // the driver enforces a time limit
    private static final long SAMPLE_INTERVAL_MS = 10;

    public double recordsPerSecond() {
        return records / seconds;
    }

    public double jitPercent() {
        return 100 * jitSeconds / cpuSeconds;
    }

    public double cpuSecondsPerMillion() {
        return 1e6 * cpuSeconds / records;
    }

    @SuppressWarnings("try") // the engines run on their own threads
    static Throughput measure(Trial trial) throws Exception {
        Dataset dataset = trial.input().dataset();
        long total = dataset.steps();
        Duration phase = Duration.ofSeconds(trial.seconds());
        if (trial.mode() == Trial.Mode.REHEARSED) {
            try (AutoCloseable engine = trial.engine().start(trial.rehearsal())) {
                awaitSteps(1, UNLIMITED);
                awaitSteps(total, trial.warmUp());
            }
        }
        Probe.reset();
        try (AutoCloseable engine = trial.engine().start(trial)) {
            while (!Probe.hasStarted()) {
                Thread.sleep(1);
            }
            boolean steady = trial.mode() == Trial.Mode.STEADY;
            if (steady) {
                awaitSteps(total * 6 / 10, trial.warmUp());
                awaitSteps(Math.min(total / 2, dataset.stepsToFillState()), UNLIMITED);
            }
            Sample start = Sample.take(trial, Probe.steps());
            // A steady run stops before the first partition runs dry.
            awaitSteps(steady ? total * 95 / 100 : total, steady ? phase : UNLIMITED);
            return Sample.take(trial, Probe.steps())
                    .since(start, (double) trial.input().records() / total);
        }
    }

    private static void awaitSteps(long steps, Duration limit) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (Probe.steps() < steps && System.nanoTime() - startNanos < limit.toNanos()) {
            Thread.sleep(SAMPLE_INTERVAL_MS);
        }
    }

    /** Returns the CPU seconds that a process has used, or NaN. */
    public static double cpuOf(long pid) {
        return ProcessHandle.of(pid)
                .flatMap(process -> process.info().totalCpuDuration())
                .map(cpu -> cpu.toNanos() / 1e9)
                .orElse(Double.NaN);
    }

    /** Returns the most megabytes that a process has had in memory, or NaN. */
    public static double peakRssOf(long pid) throws IOException {
        return mebibytesOf(pid, "VmHWM");
    }

    /** Returns a size from the status of a process; NaN without Linux's {@code /proc}. */
    public static double mebibytesOf(long pid, String field) throws IOException {
        Path status = Path.of("/proc/" + pid + "/status");
        if (!Files.exists(status)) {
            return Double.NaN;
        }
        return Files.readAllLines(status).stream()
                .filter(line -> line.startsWith(field + ":"))
                .mapToDouble(line -> Long.parseLong(line.replaceAll("\\D", "")) / 1024.0)
                .findFirst()
                .orElse(Double.NaN);
    }

    record Sample(long steps, long nanos, double cpuSeconds, double brokerCpuSeconds, double jitSeconds) {
        static Sample take(Trial trial, long steps) {
            return new Sample(
                    steps,
                    System.nanoTime(),
                    cpuOf(ProcessHandle.current().pid()),
                    trial.engine().isEmbedded() ? Double.NaN : cpuOf(trial.brokerPid()),
                    ManagementFactory.getCompilationMXBean().getTotalCompilationTime() / 1e3);
        }

        Throughput since(Sample start, double recordsPerStep) throws IOException {
            return new Throughput(
                    steps,
                    recordsPerStep * (double) (steps - start.steps),
                    (nanos - start.nanos) / 1e9,
                    cpuSeconds - start.cpuSeconds,
                    brokerCpuSeconds - start.brokerCpuSeconds,
                    jitSeconds - start.jitSeconds,
                    peakRssOf(ProcessHandle.current().pid()));
        }
    }
}
