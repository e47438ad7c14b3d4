package io.streamwright.shadow;

import io.streamwright.loop.Causes;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Compares a large table's output with its copy after a switch, so that the outputs need not be silent meanwhile.
 *
 * @param cutEnds the ends of both topics at the cut
 */
record PostponedComparison(TableCheck check, TableCorrection rows, String output, Map<TopicPartition, Long> cutEnds) {
    /** Only warns, also of its own failure, since the switch is complete. */
    void run(Consumer<String> progress) {
        progress.accept("the switch is complete. Comparing " + output + " with its copy, which you may interrupt");
        try {
            TableCorrection.Differences found = rows.countUnchangedSince(cutEnds);
            if (found.exist()) {
                check.warningOf(output, found).forEach(progress);
            }
        } catch (KafkaException | UncheckedIOException failure) {
            check.notCompared(output, Causes.message(failure)).forEach(progress);
        }
    }
}
