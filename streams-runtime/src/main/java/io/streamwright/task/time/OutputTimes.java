package io.streamwright.task.time;

import static io.streamwright.task.time.Watermark.UNKNOWN;

import io.streamwright.task.input.SavedTimes;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;

/**
 * Derives the {@link WriterProgress} of the repartition topics that a task writes from the watermarks before their sinks.
 *
 * <p>Confined to the task's thread.
 */
final class OutputTimes {
    private final List<Output> outputs = new ArrayList<>();
    private final OperatorClocks clocks;

    OutputTimes(Set<String> topics, TimeFlow flow, OperatorClocks clocks) {
        this.clocks = clocks;
        topics.forEach(
                topic -> outputs.add(new Output(topic, clocks.nodes(flow.sinks().get(topic)))));
    }

    boolean isEmpty() {
        return outputs.isEmpty();
    }

    void forEachSink(BiConsumer<String, LongConsumer> action) {
        outputs.forEach(output -> output.sinks.forEach(sink -> action.accept(sink.name(), output::written)));
    }

    /** Returns whether downstream tasks would learn more from {@link #advance} than they know. */
    boolean canAdvance(Progress progress) {
        return outputs.stream().anyMatch(output -> {
            WriterProgress next = output.next(progress);
            return next.timeMs() > output.last.timeMs() || next.limitMs() > output.last.limitMs();
        });
    }

    /** Takes the times of the sinks. All due results must have been written. */
    void advance(Progress progress) {
        outputs.forEach(output -> output.last = output.next(progress));
    }

    /**
     * Saves the progress. Outputs with new records get a number above all earlier ones, which is returned. Readers can then
     * tell even from a rounded number that an output has had none, by comparing it with the highest of an earlier commit.
     */
    long save(SavedTimes saved, OptionalLong inputMs) {
        long highest = outputs.stream().mapToLong(output -> output.records).reduce(0, Math::max);
        long latest = highest + (outputs.stream().anyMatch(Output::hasWritten) ? 1 : 0);
        for (Output output : outputs) {
            output.records = output.hasWritten() ? latest : output.records;
            WriterProgress last = output.last;
            output.last =
                    new WriterProgress(output.records, output.newestMs, last.timeMs(), last.limitMs(), last.delayMs());
            output.last.save(output.topic, saved, inputMs);
        }
        return latest;
    }

    void rewind(SavedTimes saved) {
        for (Output output : outputs) {
            output.last = WriterProgress.load(output.topic, saved, UNKNOWN).orElse(WriterProgress.NONE);
            output.records = output.last.records();
            output.newestMs = output.last.newestMs();
        }
    }

    private final class Output {
        private final String topic;
        private final List<NodeTime> sinks;

        private WriterProgress last = WriterProgress.NONE;
        private long records;
        private long newestMs = UNKNOWN;

        Output(String topic, List<NodeTime> sinks) {
            this.topic = topic;
            this.sinks = sinks;
        }

        void written(long timestamp) {
            records++;
            newestMs = Math.max(newestMs, timestamp);
        }

        boolean hasWritten() {
            return records != last.records();
        }

        WriterProgress next(Progress progress) {
            Watermark input = Watermark.of(sinks, NodeTime::input);
            if (input == null) {
                return last;
            }
            long sharedMs =
                    clocks.sharesNewest() ? progress.topic(topic).input().newestMs() : UNKNOWN;
            long timeMs = Math.max(last.timeMs(), input.timeOf(newestMs, sharedMs));
            return new WriterProgress(
                    last.records(), newestMs, timeMs, Math.max(UNKNOWN, input.timeMs()), input.delayMs());
        }
    }
}
