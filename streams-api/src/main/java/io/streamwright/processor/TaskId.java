package io.streamwright.processor;

import com.google.common.base.Strings;
import io.streamwright.errors.TaskIdFormatException;
import java.util.Comparator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Identifies a task by its sub-topology and partition. */
public class TaskId implements Comparable<TaskId> {

    /** Separates the topology name from the rest of a task id's string form, as in {@code orders__0_3}. */
    public static final String NAMED_TOPOLOGY_DELIMITER = "__";

    private static final Comparator<TaskId> ORDER = Comparator.comparing(TaskId::prefix)
            .thenComparingInt(TaskId::subtopology)
            .thenComparingInt(TaskId::partition);

    private final int subtopology;
    private final int partition;
    private final @Nullable String topologyName;

    /** Creates a task id from zero-based sub-topology and partition numbers. */
    public TaskId(int subtopology, int partition) {
        this(subtopology, partition, null);
    }

    /**
     * Creates the id of a task in a named topology. A null or empty {@code topologyName} means an unnamed topology, as
     * for all tasks that Streamwright itself creates.
     */
    public TaskId(int subtopology, int partition, @Nullable String topologyName) {
        this.topologyName = Strings.emptyToNull(topologyName);
        this.subtopology = subtopology;
        this.partition = partition;
    }

    /** Returns the topology name, or null. */
    public @Nullable String topologyName() {
        return topologyName;
    }

    /** Returns the sub-topology's number. */
    public int subtopology() {
        return subtopology;
    }

    /** Returns the partition's number. */
    public int partition() {
        return partition;
    }

    /**
     * Parses a task id of the form {@code <subtopology>_<partition>}.
     *
     * @throws TaskIdFormatException if the text is not two integers separated by an underscore
     */
    public static TaskId parse(String text) {
        int nameEnd = text.indexOf(NAMED_TOPOLOGY_DELIMITER);
        int start = nameEnd < 0 ? 0 : nameEnd + NAMED_TOPOLOGY_DELIMITER.length();
        int separator = text.indexOf('_', start);
        if (separator < 0) {
            throw new TaskIdFormatException(text);
        }
        try {
            return new TaskId(
                    Integer.parseInt(text.substring(start, separator)),
                    Integer.parseInt(text.substring(separator + 1)),
                    nameEnd < 0 ? null : text.substring(0, nameEnd));
        } catch (NumberFormatException e) {
            throw new TaskIdFormatException(text, e);
        }
    }

    /** Orders by sub-topology, then by partition. */
    @Override
    public int compareTo(TaskId other) {
        return ORDER.compare(this, other);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof TaskId that
                        && subtopology == that.subtopology
                        && partition == that.partition
                        && Objects.equals(topologyName, that.topologyName));
    }

    @Override
    public int hashCode() {
        return 31 * subtopology + partition;
    }

    /** Returns {@code <subtopology>_<partition>}, for example {@code 0_3}. */
    @Override
    public String toString() {
        return prefix() + subtopology + "_" + partition;
    }

    private String prefix() {
        return topologyName == null ? "" : topologyName + NAMED_TOPOLOGY_DELIMITER;
    }
}
