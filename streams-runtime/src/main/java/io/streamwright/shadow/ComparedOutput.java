package io.streamwright.shadow;

import io.streamwright.log.LogRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The result of a comparison for one output.
 *
 * @param counts the number of keys, or of records in an output of events, for each finding that occurs
 * @param examples a few for each finding other than {@link Finding#AGREES}
 */
public record ComparedOutput(String topic, Map<Finding, Long> counts, List<Example> examples) {
    public ComparedOutput {
        counts = Map.copyOf(counts);
        examples = List.copyOf(examples);
    }

    public long count(Finding finding) {
        return counts.getOrDefault(finding, 0L);
    }

    /** Returns whether a key or record differs, or is missing on one side. */
    public boolean hasDifferences() {
        return count(Finding.DIFFERS) + count(Finding.MISSING_IN_SHADOW) + count(Finding.MISSING_IN_ORIGINAL) > 0;
    }

    /** How the two sides relate for one key or record. A deleted key counts as missing. */
    public enum Finding {
        AGREES,
        DIFFERS,
        MISSING_IN_SHADOW,
        MISSING_IN_ORIGINAL,
        /** The key changed during the comparison, and the two sides had no value in common. */
        UNDECIDED
    }

    /** The records behind a finding. A side is empty if it has no record, or if the log has removed it meanwhile. */
    public record Example(Finding finding, Optional<LogRecord> original, Optional<LogRecord> shadow) {}
}
