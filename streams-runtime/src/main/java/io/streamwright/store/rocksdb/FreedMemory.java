package io.streamwright.store.rocksdb;

import io.streamwright.loop.Clock;
import io.streamwright.loop.MemoryBudget;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import javax.management.JMException;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns freed native memory to the kernel when the container is getting full.
 *
 * <p>glibc keeps it in the arena of the thread that has allocated it. Write buffers and cached blocks come from many threads, so
 * the arenas together grow to a multiple of what is in use. Returned pages cost a fault when they are needed again.
 *
 * <p>Thread-safe.
 */
final class FreedMemory {
    private static final Logger LOG = LoggerFactory.getLogger(FreedMemory.class);
    private static final double FULL_ABOVE = 0.7;
    private static final long MIN_INTERVAL_MS = 100;
    private static final long MAX_INTERVAL_MS = 500;

    /** Aims at 5 % of a processor. */
    private static final int INTERVAL_PER_DURATION = 20;

    private static final long NEVER = Long.MAX_VALUE;

    static final FreedMemory PROCESS = new FreedMemory(MemoryBudget.PROCESS, Clock.system());

    private final double fullBytes;
    private final Clock clock;
    private final AtomicLong dueMs = new AtomicLong(Long.MIN_VALUE);

    FreedMemory(MemoryBudget budget, Clock clock) {
        this.fullBytes = FULL_ABOVE * budget.totalBytes().orElse(Long.MAX_VALUE);
        this.clock = clock;
    }

    /** Call it after work that frees native memory. Returns whether the allocator was asked for it. */
    boolean returnIfNeeded() {
        long due = dueMs.get();
        long startMs = clock.monotonicMs();
        if (startMs < due || !dueMs.compareAndSet(due, NEVER)) {
            return false;
        }
        try {
            boolean isFull = anonymousBytes() > fullBytes;
            if (isFull) {
                ManagementFactory.getPlatformMBeanServer()
                        .invoke(
                                new ObjectName("com.sun.management:type=DiagnosticCommand"),
                                "systemTrimNativeHeap",
                                null,
                                null);
            }
            dueMs.set(startMs
                    + Math.clamp(
                            INTERVAL_PER_DURATION * (clock.monotonicMs() - startMs), MIN_INTERVAL_MS, MAX_INTERVAL_MS));
            return isFull;
        } catch (IOException | JMException unsupported) {
            LOG.debug("this system or JVM cannot return freed native memory", unsupported);
            return false;
        }
    }

    private static long anonymousBytes() throws IOException {
        return Files.readAllLines(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1).stream()
                .filter(line -> line.startsWith("RssAnon:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
                .sum();
    }
}
