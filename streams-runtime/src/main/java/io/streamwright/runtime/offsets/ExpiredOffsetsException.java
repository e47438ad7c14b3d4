package io.streamwright.runtime.offsets;

import io.streamwright.errors.StreamsException;
import java.util.Collection;

/**
 * The application has processed input for which its group no longer has committed offsets.
 *
 * <p>A start refuses an input without an offset if there is evidence that it was read before. The evidence is the file
 * {@code committed-offsets} in the state directory, the deployment record, committed changelog records of its task, or a written internal
 * topic while the application has no offsets at all.
 */
final class ExpiredOffsetsException extends StreamsException {
    private static final long serialVersionUID = 1L;

    ExpiredOffsetsException(String groupId, Collection<?> partitions, String evidence) {
        super("group " + groupId + " has no committed offsets for " + partitions + ", although " + evidence
                + ". They have expired (offsets.retention.minutes) or were deleted, so starting would repeat or skip"
                + " records. Set the offsets at which processing stopped (for a new topic, its start) with"
                + " kafka-consumer-groups.sh --reset-offsets, or reset the application together with its input topics"
                + " to process them again. Deleting local state does not repair this");
    }
}
