package io.streamwright.migration;

import io.streamwright.control.RepairMark;
import java.util.Optional;
import java.util.Set;

/** The empty topic that release d1334c59 created in place of a {@link RepairMark}. */
public final class MarkTopic {
    private MarkTopic() {}

    public static String nameFor(String applicationId) {
        return applicationId + "-streamwright-restoring-repartition";
    }

    /** Returns the mark that it stands for, if it is among some topics. */
    public static Optional<RepairMark> markIn(Set<String> topics, String applicationId) {
        return topics.contains(nameFor(applicationId))
                ? Optional.of(new RepairMark(RepairMark.Command.RESTORE, 0))
                : Optional.empty();
    }
}
