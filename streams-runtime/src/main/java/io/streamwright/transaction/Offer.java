package io.streamwright.transaction;

import io.streamwright.log.LogRecord;
import java.util.List;
import java.util.Map;

/**
 * The records that one sealed commit has for one partition of a repartition topic. The task that reads the partition may
 * take the first of them from memory. Its commit then succeeds only in one transaction with the writer's, which leaves
 * them out of the topic.
 *
 * <p>Thread-safe. Compared by identity.
 */
public interface Offer {
    /** The offset of the records, which have none. */
    long NO_OFFSET = -1;

    /** Returns the offset below which all earlier records of the writer are. The reader must get there first. */
    long afterOffset();

    int size();

    long firstTimestamp();

    /** Returns up to {@code maxRecords} from an index on; none once the writer's commit has ended. */
    List<LogRecord> read(int first, int maxRecords);

    /** Returns whether the writer's commit was last sent with all records, which may thus be in the topic. Set before it commits. */
    boolean isSentWhole();

    /** The {@link TaskWriter} of a task that may take offers. */
    interface Reader {
        /** Says how many records of each offer the sealed transaction has processed. Its offset metadata must count them too. */
        void addTaken(Map<Offer, Integer> counts);
    }
}
