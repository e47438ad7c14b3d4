package io.streamwright.benchmarks.trial;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.streamwright.benchmarks.data.Json;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedClass;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

/**
 * How a JVM's work was spread over its threads.
 *
 * @param cpuSeconds of each live Java thread, by name
 * @param lockWaitSeconds the sum of the waits for a monitor or lock, by threads that handle records, as far as each took a millisecond
 * @param contendedSeconds for each lock, how long at least one of those has waited for it
 */
public record ThreadUse(Map<String, Double> cpuSeconds, double lockWaitSeconds, Map<String, Double> contendedSeconds) {
    private static final String MONITOR_WAIT = "jdk.JavaMonitorEnter";
    private static final String PARKING = "jdk.ThreadPark";
    private static final Duration SHORTEST_WAIT = Duration.ofMillis(1);

    /** Others, such as the heartbeat thread of a consumer, wait for locks while they are idle. */
    private static final Pattern HANDLES_RECORDS = Pattern.compile("-(worker|committer|StreamThread)-\\d");

    /** Returns what the JVM of a trial with {@link EngineSettings#THREAD_USE} has left. */
    public static ThreadUse of(Trial trial) throws IOException {
        return Json.read(Files.readAllBytes(fileOf(trial)), ThreadUse.class);
    }

    private static Path fileOf(Trial trial) {
        return trial.directory().resolve("threads.json");
    }

    /** Runs the engine until the driver asks for the result, and leaves the figures beside it. */
    @SuppressWarnings("try") // the engine runs on its own threads
    static Footprint measure(Trial trial, Semaphore requests) throws Exception {
        try (var recording = new Recording()) {
            recording.enable(MONITOR_WAIT).withThreshold(SHORTEST_WAIT).withoutStackTrace();
            recording.enable(PARKING).withThreshold(SHORTEST_WAIT).withoutStackTrace();
            recording.start();
            try (AutoCloseable engine = trial.engine().start(trial)) {
                requests.acquire();
                Map<String, Double> cpuSeconds = cpuByThread();
                Path events = trial.directory().resolve("waits.jfr");
                recording.dump(events);
                Files.write(fileOf(trial), Json.write(read(cpuSeconds, events)));
                return Footprint.take();
            }
        }
    }

    private static Map<String, Double> cpuByThread() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        Map<String, Double> seconds = new HashMap<>();
        for (ThreadInfo thread : threads.dumpAllThreads(false, false, 0)) {
            long nanos = Math.max(0, threads.getThreadCpuTime(thread.getThreadId()));
            seconds.merge(thread.getThreadName(), nanos / 1e9, Double::sum);
        }
        return seconds;
    }

    private static ThreadUse read(Map<String, Double> cpuSeconds, Path events) throws IOException {
        double waitSeconds = 0;
        Map<String, RangeSet<Instant>> waits = new HashMap<>();
        try (var file = new RecordingFile(events)) {
            while (file.hasMoreEvents()) {
                RecordedEvent event = file.readEvent();
                Optional<String> lock = lockOf(event);
                if (lock.isPresent()
                        && HANDLES_RECORDS
                                .matcher(event.getThread().getJavaName())
                                .find()) {
                    waitSeconds += event.getDuration().toNanos() / 1e9;
                    waits.computeIfAbsent(lock.get(), any -> TreeRangeSet.create())
                            .add(Range.closedOpen(event.getStartTime(), event.getEndTime()));
                }
            }
        }
        Map<String, Double> contended = new HashMap<>();
        waits.forEach((lock, times) -> contended.put(lock, secondsOf(times)));
        return new ThreadUse(cpuSeconds, waitSeconds, contended);
    }

    /** A thread also parks for a condition or a future, which are no locks. */
    private static Optional<String> lockOf(RecordedEvent event) {
        boolean isMonitor = event.getEventType().getName().equals(MONITOR_WAIT);
        if (!isMonitor && !event.getEventType().getName().equals(PARKING)) {
            return Optional.empty(); // of a profiler that runs too
        }
        return Optional.ofNullable(event.getClass(isMonitor ? "monitorClass" : "parkedClass"))
                .map(RecordedClass::getName)
                .filter(name ->
                        isMonitor || (name.startsWith("java.util.concurrent.locks.") && !name.contains("Condition")))
                .map(name ->
                        name.substring(name.lastIndexOf('.') + 1) + "@" + Long.toHexString(event.getLong("address")));
    }

    private static double secondsOf(RangeSet<Instant> times) {
        return times.asRanges().stream()
                .mapToDouble(time -> Duration.between(time.lowerEndpoint(), time.upperEndpoint())
                                .toNanos()
                        / 1e9)
                .sum();
    }
}
