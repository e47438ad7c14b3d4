package io.streamwright.assign;

import com.google.common.collect.Maps;
import io.streamwright.assign.MemberAssignment.GroupTasks;
import io.streamwright.loop.Clock;
import io.streamwright.processor.TaskId;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Computes each member's assignment in a cooperative rebalance.
 *
 * <p>A task that moves stays unassigned until its owner has closed it and requested another rebalance. All other tasks
 * keep running.
 *
 * <p><b>Rule: a member takes no task until it has finished its start.</b> So whatever a start waits for, or fails at, concerns no
 * running task. Tasks that no member runs may be <i>reserved</i> for a starting member, so that they return to their state after a
 * restart, and are spread when all instances start together. They count as moving. The member requests a rebalance when it is
 * ready, or when they have waited too long: see {@link Readiness}.
 *
 * @param tasks supplies the application's tasks
 * @param placement decides which member should run each task
 * @param matching supplies the topics that matched the source patterns when {@code placement} last ran
 * @param fingerprint the hash of this instance's topology, with which {@link TopologyAgreement} detects
 *     incompatible members
 */
public record GroupLeader(
        Supplier<Set<TaskId>> tasks,
        TaskPlacement placement,
        Supplier<Set<String>> matching,
        Clock clock,
        String fingerprint) {
    private static final Logger LOG = LoggerFactory.getLogger(GroupLeader.class);

    private static final String REFUSAL =
            "the other instances run a different topology, whose sub-topologies read other topics or keep "
                    + "other stores. Compare Topology.describe() of both; to change that, stop all instances before the"
                    + " first one starts with the new topology, or give it another application.id";
    private static final Duration AT_ONCE = Duration.ofMillis(1);

    /** Returns the assignments for the given subscriptions. Both maps are keyed by member id. */
    public Map<String, MemberAssignment> lead(Map<String, MemberState> members) {
        Set<String> incompatible = TopologyAgreement.incompatible(members, fingerprint);
        if (incompatible.isEmpty()) {
            return share(members);
        }
        LOG.warn("instances {} are refused because their topology differs from the group's", incompatible);
        Map<String, MemberState> alike = new HashMap<>(members);
        alike.keySet().removeAll(incompatible);
        boolean leadsItsOwn = alike.values().stream()
                .anyMatch(state -> state.instance().fingerprint().equals(fingerprint));
        // A rejected leader does not know the others' tasks, so they keep theirs until one of them leads.
        Map<String, MemberAssignment> parts = new HashMap<>(leadsItsOwn ? share(alike) : unchanged(alike));
        incompatible.forEach(member -> parts.put(member, MemberAssignment.refused(REFUSAL)));
        return parts;
    }

    private static Map<String, MemberAssignment> unchanged(Map<String, MemberState> members) {
        Map<TaskId, String> holders = holders(members);
        Map<String, MemberAssignment> parts = new HashMap<>();
        withoutDuplicateClaims(members, holders)
                .forEach((member, state) -> parts.put(
                        member,
                        new MemberAssignment(
                                state.held(), Set.of(), Map.of(), Map.of(), Duration.ZERO, "", Set.of(), "")));
        return parts;
    }

    private Map<String, MemberAssignment> share(Map<String, MemberState> members) {
        Map<TaskId, String> holders = holders(members);
        Placement placed = place(withoutDuplicateClaims(members, holders), holders);
        Map<String, Set<TaskId>> active = new TreeMap<>();
        Map<String, Set<TaskId>> standby = new TreeMap<>();
        Set<TaskId> moving = new HashSet<>();
        Map<String, Set<TaskId>> reserved = new TreeMap<>();
        members.forEach((member, state) -> {
            if (!state.isReady()) {
                reserved.put(member, placed.active(member));
                moving.addAll(placed.active(member));
                return;
            }
            Set<TaskId> now = new HashSet<>();
            Set<TaskId> copies = new HashSet<>(placed.standby(member));
            for (TaskId task : placed.active(member)) {
                if (holders.getOrDefault(task, member).equals(member)) {
                    now.add(task);
                } else {
                    moving.add(task);
                    if (state.positions().containsKey(task)) {
                        copies.add(task); // stays a standby until its owner releases it
                    }
                }
            }
            active.put(member, now);
            standby.put(member, copies);
        });
        LOG.info(
                "rebalance of {} instances, {}: tasks={} standbys={} moving={} starting={}",
                members.size(),
                reason(members, placed, holders.keySet()),
                active,
                standby,
                moving,
                reserved.keySet());
        Map<String, Set<TaskId>> activeByHost = byHost(members, active, Instance::host);
        Map<String, Set<TaskId>> standbyByHost = byHost(members, standby, Instance::host);
        var group = new GroupTasks(
                byHost(members, active, Instance::queryHost), byHost(members, standby, Instance::queryHost), moving);
        String stop = members.values().stream()
                .map(MemberState::stop)
                .filter(reason -> !reason.isEmpty())
                .findFirst()
                .orElse("");
        Map<String, Duration> nextRebalances = nextRebalances(placed, standby);
        Map<String, MemberAssignment> parts = new HashMap<>();
        members.keySet()
                .forEach(member -> parts.put(
                        member,
                        new MemberAssignment(
                                active.getOrDefault(member, reserved.getOrDefault(member, Set.of())),
                                standby.getOrDefault(member, Set.of()),
                                activeByHost,
                                standbyByHost,
                                nextRebalances.getOrDefault(member, Duration.ZERO),
                                stop,
                                matching.get(),
                                "",
                                group)));
        return parts;
    }

    /** The assignor learns of a starting member only if there are tasks to reserve, or it would rearrange the running ones for it. */
    private Placement place(Map<String, MemberState> members, Map<TaskId, String> holders) {
        Set<String> ready = Maps.filterValues(members, MemberState::isReady).keySet();
        if (ready.isEmpty()) {
            return new Placement(Map.of(), Map.of(), Optional.empty());
        }
        boolean reserves = !holders.keySet().containsAll(tasks.get());
        return placement
                .place(Map.copyOf(Maps.filterValues(
                        members, state -> state.isReady() || (reserves && state.readiness() == Readiness.STARTING))))
                .movingOnlyTo(ready, holders);
    }

    /**
     * Infers the reason for the rebalance from the members' subscriptions, for logging.
     *
     * @param placed the newly computed assignment
     * @param held the tasks that any member still has open
     */
    static String reason(Map<String, MemberState> members, Placement placed, Set<TaskId> held) {
        Set<String> come = new TreeSet<>();
        Set<TaskId> free = new TreeSet<>();
        members.forEach((member, state) -> {
            if (state.generation() < 0) {
                come.add(member);
            }
            free.addAll(placed.active(member));
        });
        free.removeAll(held);
        if (!come.isEmpty()) {
            return "because instances joined: " + come;
        }
        return free.isEmpty()
                ? "because an idle instance left, or an instance requested it"
                : "because tasks were released, or their instance left: " + free;
    }

    private static Map<String, Set<TaskId>> byHost(
            Map<String, MemberState> members, Map<String, Set<TaskId>> tasks, Function<Instance, String> host) {
        Map<String, Set<TaskId>> byHost = new LinkedHashMap<>();
        members.forEach((member, state) -> {
            if (!host.apply(state.instance()).isEmpty()) {
                byHost.computeIfAbsent(host.apply(state.instance()), _ -> new HashSet<>())
                        .addAll(tasks.getOrDefault(member, Set.of()));
            }
        });
        return byHost;
    }

    /**
     * Returns the delay after which members should request the assignor's follow-up rebalance, by member id; empty if
     * it wants none. Members with standbys are chosen, because they can request it early once caught up; without any,
     * the first member is.
     */
    private Map<String, Duration> nextRebalances(Placement placed, Map<String, Set<TaskId>> standby) {
        if (placed.askAgain().isEmpty()) {
            return Map.of();
        }
        Duration left = Duration.between(
                Instant.ofEpochMilli(clock.nowMs()), placed.askAgain().get());
        Duration wait = left.compareTo(AT_ONCE) < 0 ? AT_ONCE : left;
        Map<String, Duration> nextRebalances = new HashMap<>();
        standby.forEach((member, copies) -> {
            if (!copies.isEmpty()) {
                nextRebalances.put(member, wait);
            }
        });
        if (nextRebalances.isEmpty()) {
            standby.keySet().stream().findFirst().ifPresent(first -> nextRebalances.put(first, wait));
        }
        return Collections.unmodifiableMap(nextRebalances);
    }

    /**
     * Returns the id of the member that currently has each active task open. If two members report the same task, the
     * one from the later group generation wins.
     */
    static Map<TaskId, String> holders(Map<String, MemberState> members) {
        Map<TaskId, String> holders = new HashMap<>();
        members.entrySet().stream()
                .sorted(Comparator.comparingInt(member -> member.getValue().generation()))
                .forEach(member -> member.getValue().held().forEach(task -> holders.put(task, member.getKey())));
        return holders;
    }

    private static Map<String, MemberState> withoutDuplicateClaims(
            Map<String, MemberState> members, Map<TaskId, String> holders) {
        Map<String, MemberState> settled = new HashMap<>();
        members.forEach((member, state) -> settled.put(
                member,
                state.holding(state.held().stream()
                        .filter(task -> member.equals(holders.get(task)))
                        .collect(Collectors.toUnmodifiableSet()))));
        return settled;
    }
}
