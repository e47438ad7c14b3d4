package io.streamwright.change.correct;

import io.streamwright.control.Correction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The share of one task and output in a correction. */
record Part(Correction correction, int partition, String output, OutputPath path) {
    private static final Logger LOG = LoggerFactory.getLogger(Part.class);

    /** Logs why an output is not corrected in all keys. It gets its warning when the corrections end. */
    static void leftOut(String output, String cause) {
        LOG.info("the corrections of output {} leave keys out: {}", output, cause);
    }

    String store() {
        return correction.store();
    }

    /** The rows of a store that was filled without a record have never reached the output. */
    boolean hasFormerRows() {
        return correction.kind() != Correction.Kind.UNSENT;
    }
}
