package io.streamwright.testing.oracle;

import com.google.common.collect.Maps;
import io.streamwright.change.deploy.SimulatedFill;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.SimulatedInstance;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.SimulatedSavepoint;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.task.input.OffsetValues;
import io.streamwright.topology.RowKind;
import io.streamwright.topology.SinkDefinition;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;

/** Something that {@link LiveCommands} or {@link SwitchAttempts} must meet in some seeds, or their checks would say nothing about it. */
enum Situation {
    SAVED,
    SAVED_IN_A_PAUSE,
    SAVED_WHILE_DRAINED,
    SAVED_UNREAD_REPARTITION,
    SAVED_WINDOWS,
    SAVED_SUBSCRIPTIONS,
    SAVED_FOREIGN_KEY_MESSAGES,
    SAVED_TIMERS,
    SAVED_CALLS,
    SAVED_SINK_RECORDS,
    SAVED_HAND_OVER,
    SAVED_DURING_A_FILL,
    SAVED_QUEUED_REPLAYS,
    /** Dead letters precede the cut, and others follow it. */
    SAVED_BETWEEN_DEAD_LETTERS,
    TOMBSTONE_EXPIRED_BEFORE_ITS_COPY,
    PURGED_BEFORE_ITS_COPY,
    COMMAND_FAILED,
    COMMAND_KILLED,
    KILLED_IN_A_PAUSE,
    DRAINED,
    DRAINED_REPARTITION,
    DRAINED_CALLS,
    DRAINED_FILL,
    /** A record waited for the order of the inputs, so the drain gave them ends. */
    DRAINED_UP_TO_ENDS,
    SWITCH_LEFT_UNCUT,
    SWITCH_LEFT_ORIGINAL_CUT,
    SWITCH_LEFT_BOTH_CUT,
    SWITCH_LEFT_RETIRED,
    SWITCH_LEFT_LIVE,
    SWITCH_LEFT_FINISHED,
    SWITCH_DECLINED,
    SWITCH_CANCELLED,
    SWITCH_CANCELLED_TOO_LATE,
    SWITCH_RAISED_THE_ORIGINAL,
    SWITCH_RAISED_THE_SHADOW;

    static EnumSet<Situation> ofSwitches() {
        return EnumSet.range(SWITCH_LEFT_UNCUT, SWITCH_RAISED_THE_SHADOW);
    }

    static Set<Situation> in(Savepoint savepoint) {
        Set<Situation> found = EnumSet.of(SAVED);
        for (RowKind kind : SimulatedSavepoint.kindsOfRows(savepoint)) {
            found.add(
                    switch (kind) {
                        case WINDOWS, SESSIONS -> SAVED_WINDOWS;
                        case SUBSCRIPTIONS -> SAVED_SUBSCRIPTIONS;
                        case TIMERS, DELAYED -> SAVED_TIMERS;
                        case CALLS -> SAVED_CALLS;
                        default -> SAVED;
                    });
        }
        for (String topic : SimulatedSavepoint.unreadTopics(savepoint)) {
            if (topic.endsWith(SinkDefinition.TOPIC_SUFFIX)) {
                found.add(SAVED_SINK_RECORDS);
            } else {
                found.add(topic.endsWith("-topic") ? SAVED_FOREIGN_KEY_MESSAGES : SAVED_UNREAD_REPARTITION);
            }
        }
        return found;
    }

    /** Returns what a cut at this moment would have. */
    static Set<Situation> in(SimulatedApp app) {
        Map<Situation, Boolean> holds = Map.of(
                SAVED_IN_A_PAUSE, app.instances().stream().anyMatch(SimulatedInstance::isPausedByCommand),
                SAVED_DURING_A_FILL, SimulatedFill.isUnfinished(app.cluster(), app.id()),
                SAVED_QUEUED_REPLAYS, app.hasQueuedReplays(),
                SAVED_HAND_OVER,
                        app.committedOffsets().values().stream()
                                .anyMatch(offset -> CommittedTime.decode(offset.metadata())
                                                .saved()
                                                .get(OffsetValues.HANDED_RECORDS, 0)
                                        > 0));
        return Maps.filterValues(holds, Boolean::booleanValue).keySet();
    }
}
