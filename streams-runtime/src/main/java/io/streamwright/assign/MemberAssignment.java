package io.streamwright.assign;

import com.google.common.collect.Maps;
import io.streamwright.processor.TaskId;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The assignment that the group leader sends to one instance.
 *
 * @param active the tasks to run; the instance commits and closes any others, then requests a rebalance. For an instance
 *     that is starting, the tasks that are reserved for it
 * @param activeByHost the active tasks of all instances with an {@code application.server}, by {@code host:port}
 * @param standbyByHost their standby tasks
 * @param nextRebalance the delay before requesting a follow-up rebalance; zero for none
 * @param stop the reason for shutting down all instances; otherwise empty
 * @param matching the topics that match the source patterns, from which all instances derive their tasks
 * @param refusal the reason why this instance is rejected and must shut down; otherwise empty
 * @param group the hosts of routed queries, and the moving tasks
 */
public record MemberAssignment(
        Set<TaskId> active,
        Set<TaskId> standby,
        Map<String, Set<TaskId>> activeByHost,
        Map<String, Set<TaskId>> standbyByHost,
        Duration nextRebalance,
        String stop,
        Set<String> matching,
        String refusal,
        GroupTasks group) {
    public MemberAssignment {
        active = Set.copyOf(active);
        standby = Set.copyOf(standby);
        activeByHost = copy(activeByHost);
        standbyByHost = copy(standbyByHost);
        matching = Set.copyOf(matching);
    }

    /** Creates an assignment that names no servers of routed queries and no moving tasks. */
    public MemberAssignment(
            Set<TaskId> active,
            Set<TaskId> standby,
            Map<String, Set<TaskId>> activeByHost,
            Map<String, Set<TaskId>> standbyByHost,
            Duration nextRebalance,
            String stop,
            Set<String> matching,
            String refusal) {
        this(active, standby, activeByHost, standbyByHost, nextRebalance, stop, matching, refusal, GroupTasks.NONE);
    }

    MemberAssignment with(GroupTasks tasks) {
        return new MemberAssignment(
                active, standby, activeByHost, standbyByHost, nextRebalance, stop, matching, refusal, tasks);
    }

    /**
     * Returns an empty assignment that tells the instance to shut down because the group leader has rejected it.
     *
     * @param refusal the reason, for the instance's error message
     */
    static MemberAssignment refused(String refusal) {
        return new MemberAssignment(Set.of(), Set.of(), Map.of(), Map.of(), Duration.ZERO, "", Set.of(), refusal);
    }

    private static Map<String, Set<TaskId>> copy(Map<String, Set<TaskId>> byHost) {
        Map<String, Set<TaskId>> copy = new LinkedHashMap<>();
        byHost.forEach((host, tasks) -> copy.put(host, Set.copyOf(tasks)));
        return Collections.unmodifiableMap(copy);
    }

    /** Returns the hosts that have a task, in one of the maps by host. */
    public static Stream<String> hostsOf(TaskId task, Map<String, Set<TaskId>> byHost) {
        return Maps.filterValues(byHost, tasks -> tasks.contains(task)).keySet().stream();
    }

    /**
     * The tasks of the whole group, which are the same in every member's assignment.
     *
     * @param activeByQueryHost the active tasks of the instances that serve routed queries, by {@link Instance#queryHost}
     * @param standbyByQueryHost their standby tasks
     * @param moving the tasks that are unassigned until their owners have closed them, or their next owners have started
     */
    public record GroupTasks(
            Map<String, Set<TaskId>> activeByQueryHost,
            Map<String, Set<TaskId>> standbyByQueryHost,
            Set<TaskId> moving) {
        static final GroupTasks NONE = new GroupTasks(Map.of(), Map.of(), Set.of());

        public GroupTasks {
            activeByQueryHost = copy(activeByQueryHost);
            standbyByQueryHost = copy(standbyByQueryHost);
            moving = Set.copyOf(moving);
        }
    }
}
