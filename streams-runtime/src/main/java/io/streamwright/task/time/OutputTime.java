package io.streamwright.task.time;

import static io.streamwright.task.time.Watermark.UNKNOWN;

import io.streamwright.task.input.OffsetValues;
import java.util.List;

/**
 * Derives a task's progress as a writer of one repartition topic from the watermarks before its sinks.
 *
 * <p>Confined to the task's thread.
 */
final class OutputTime {
    final String topic;
    final List<NodeTime> sinks;

    private WriterProgress last;

    /** Restores the progress from committed offset metadata. */
    OutputTime(String topic, List<NodeTime> sinks, OffsetValues saved) {
        this.topic = topic;
        this.sinks = sinks;
        this.last = WriterProgress.load(topic, saved, UNKNOWN).orElse(WriterProgress.NONE);
        sinks.forEach(sink -> sink.resumeAt(last.newestMs()));
    }

    WriterProgress last() {
        return last;
    }

    /** Returns whether downstream tasks would learn more from {@link #advance} than they know. */
    boolean canAdvance(long sharedNewestMs) {
        WriterProgress next = next(last.number(), sharedNewestMs, false);
        return next.timeMs() > last.timeMs() || next.limitMs() > last.limitMs();
    }

    /** Notes the records written since the last call under a new number, and unless results are left takes the sinks' time. */
    void advance(long newNumber, long sharedNewestMs, boolean isPaused) {
        boolean hasWritten = false;
        for (NodeTime sink : sinks) {
            hasWritten |= sink.takeForwarded();
        }
        last = next(hasWritten ? newNumber : last.number(), sharedNewestMs, isPaused);
    }

    private WriterProgress next(long number, long sharedNewestMs, boolean isPaused) {
        Watermark input = isPaused ? null : Watermark.of(sinks, NodeTime::input);
        long newestMs = sinks.stream().mapToLong(NodeTime::newestForwardedMs).reduce(last.newestMs(), Math::max);
        if (input == null) {
            return new WriterProgress(number, newestMs, last.timeMs(), last.limitMs(), last.delayMs());
        }
        long timeMs = Math.max(last.timeMs(), input.timeOf(newestMs, sharedNewestMs));
        return new WriterProgress(number, newestMs, timeMs, Math.max(UNKNOWN, input.timeMs()), input.delayMs());
    }
}
