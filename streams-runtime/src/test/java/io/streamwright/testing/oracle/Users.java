package io.streamwright.testing.oracle;

import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;

import com.google.common.collect.Sets;
import io.streamwright.change.replay.ReplayTopic;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.log.simulated.RestrictedLog;
import io.streamwright.migration.LedgerTopic;
import io.streamwright.runtime.SimulatedApp;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Draws users with random ACLs, on a cluster with random limits. */
final class Users {
    private static final String TRIAL = "-streamwright-trial";

    private Users() {}

    /** Gives a user the traits of the cluster. */
    static RestrictedLog onCluster(Choices choices, RestrictedLog user) {
        Dice dice = choices.dice("cluster");
        user.hasTopicIds = !dice.oneIn(3);
        user.tellsOperations = !dice.oneIn(4);
        user.deletesRecords = !dice.oneIn(4);
        user.deletesTopics = !dice.oneIn(30);
        boolean allowsSegments = !dice.oneIn(4);
        user.policy = settings -> allowsSegments || !settings.containsKey("segment.bytes");
        return user;
    }

    static RestrictedLog draw(Choices choices, SimulatedApp app, Step step) {
        if (!choices.has(Feature.ACLS)) {
            return new RestrictedLog();
        }
        Dice dice = choices.dice("ACLs of " + step);
        String prefix = app.id() + "-";
        RestrictedLog user =
                onCluster(choices, dice.oneIn(4) ? new RestrictedLog() : RestrictedLog.withUsualAcls(app.id()));
        Set<String> known = new TreeSet<>(app.cluster().topics().names());
        known.addAll(List.of(
                app.id() + TRIAL,
                new ReplayTopic(app.id()).name(),
                DeploymentTopic.nameFor(app.id()),
                LedgerTopic.of(app.id()).topic()));
        known.removeIf(topic -> topic.matches(prefix + "\\d+" + TRIAL));
        boolean isPerTopic = dice.oneIn(4);
        user.without(topic -> !known.contains(topic) && (isPerTopic || !topic.startsWith(prefix)));
        String one = dice.pick(List.copyOf(known));
        Predicate<String> some =
                isPerTopic || !one.startsWith(prefix) ? one::equals : topic -> topic.startsWith(prefix);
        switch (dice.between(0, 15)) {
            case 0, 1, 2 -> user.without(some, dice.pick(List.of(CREATE, READ, WRITE, DELETE, ALTER)));
            case 3 -> user.without(some);
            case 4 -> user.maxPartitions = dice.between(1, 3);
            case 5 -> user.oldestTimestampMs = 1_000_000;
            case 6 -> user.hasTransactionalIds = dice.oneIn(2);
            default -> {}
        }
        return user;
    }

    static boolean seesAll(SimulatedApp app, RestrictedLog user) {
        return Sets.union(
                        app.cluster().topics().names(),
                        Set.of(
                                DeploymentTopic.nameFor(app.id()),
                                LedgerTopic.of(app.id()).topic()))
                .stream()
                .allMatch(topic -> user.allows(topic, DESCRIBE));
    }
}
