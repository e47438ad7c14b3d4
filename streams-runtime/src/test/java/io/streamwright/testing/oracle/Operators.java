package io.streamwright.testing.oracle;

import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import io.streamwright.change.command.Question;
import io.streamwright.change.replay.ReplayTopic;
import io.streamwright.control.DeploymentTopic;
import io.streamwright.control.LedgerTopic;
import io.streamwright.log.LogProvider;
import io.streamwright.log.LogTopics;
import io.streamwright.log.simulated.Partition;
import io.streamwright.log.simulated.RestrictedLog;
import io.streamwright.runtime.SimulatedApp;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthorizationException;

/**
 * The people who run the commands of a {@link History}, each with random ACLs on one cluster. They answer the questions of a
 * refusal truthfully, and repeat a command that was killed.
 */
final class Operators {
    private static final String PREFIX = "app-";
    private static final String TRIAL = "-streamwright-trial";
    private static final Pattern MAY_WRITE = Pattern.compile("reads topic (\\S+) and (may )?also write");
    private static final Pattern UNCERTAIN = Pattern.compile("topic (\\S+) may belong to");

    private final SimulatedApp app;
    private final Choices choices;

    /** One invocation. */
    interface Command {
        void run(LogProvider log, Answers answers, boolean isDryRun);
    }

    record Answers(Set<String> accepted, Set<String> intermediate) {}

    Operators(SimulatedApp app, Choices choices) {
        this.app = app;
        this.choices = choices;
    }

    /** Gives a user the traits of the cluster. */
    RestrictedLog onCluster(RestrictedLog user) {
        Dice dice = choices.dice("cluster");
        user.hasTopicIds = !dice.oneIn(3);
        user.tellsOperations = !dice.oneIn(4);
        user.deletesRecords = !dice.oneIn(4);
        user.deletesTopics = !dice.oneIn(30);
        boolean allowsSegments = !dice.oneIn(4);
        user.policy = settings -> allowsSegments || !settings.containsKey("segment.bytes");
        return user;
    }

    RestrictedLog draw(Dice dice) {
        RestrictedLog user = onCluster(dice.oneIn(4) ? new RestrictedLog() : RestrictedLog.withUsualAcls("app"));
        Set<String> known = new TreeSet<>(app.cluster().topics().names());
        known.addAll(List.of(
                "app" + TRIAL,
                new ReplayTopic("app").name(),
                DeploymentTopic.nameFor("app"),
                LedgerTopic.of("app").topic()));
        known.removeIf(topic -> topic.matches("app-\\d+" + TRIAL));
        boolean isPerTopic = dice.oneIn(4);
        user.without(topic -> !known.contains(topic) && (isPerTopic || !topic.startsWith(PREFIX)));
        String one = dice.pick(List.copyOf(known));
        Predicate<String> some =
                isPerTopic || !one.startsWith(PREFIX) ? one::equals : topic -> topic.startsWith(PREFIX);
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

    /**
     * Runs a command after its dry run, and returns whether it was done. Otherwise nothing has changed.
     *
     * @param whenKilled is told that the command was killed after a change, and returns whether to repeat it
     */
    boolean run(RestrictedLog user, int changesBeforeKill, Command command, BooleanSupplier whenKilled) {
        LogProvider log = user.around(app.logOfTools());
        var answers = new Answers(new TreeSet<>(), new TreeSet<>());
        Object before = contents();
        Optional<RuntimeException> refusal = answering(user, answers, () -> command.run(log, answers, true));
        assertThat(contents()).as("after a dry run").isEqualTo(before);
        var left = new AtomicInteger(refusal.isEmpty() ? changesBeforeKill : Integer.MAX_VALUE);
        user.beforeEachChange = () -> {
            if (left.getAndDecrement() <= 0) {
                throw new KilledException();
            }
        };
        try {
            Optional<RuntimeException> failure = refusalOf(() -> command.run(log, answers, false));
            if (failure.isPresent()) {
                assertThat(contents()).as("after %s", failure.get()).isEqualTo(before);
            }
            // No dry run can know an ACL about which the cluster does not tell, or the records that producers write
            // after it.
            if (!(failure.orElse(null) instanceof AuthorizationException)
                    && !MAY_WRITE.matcher(failure.toString()).find()) {
                assertThat(failure.isPresent())
                        .as("the dry run's %s agrees with %s", refusal, failure)
                        .isEqualTo(refusal.isPresent());
            }
            return failure.isEmpty();
        } catch (KilledException killed) {
            left.set(Integer.MAX_VALUE);
            app.cluster().timeline().note("  killed");
            if (contents().equals(before) || !whenKilled.getAsBoolean()) {
                return false;
            }
            finish(user, answers, command);
            return true;
        }
    }

    /** The first attempt has shown the ACLs of the topics that it deleted. */
    void finish(RestrictedLog user, Answers answers, Command command) {
        answers.accepted.add(Question.UNCHECKED.answer());
        assertThat(answering(user, answers, () -> command.run(user.around(app.logOfTools()), answers, false)))
                .as("the same user can finish or go back")
                .isEmpty();
    }

    private Optional<RuntimeException> answering(RestrictedLog user, Answers answers, Runnable attempt) {
        Optional<RuntimeException> refusal = refusalOf(attempt);
        return refusal.isPresent() && answer(refusal.get().getMessage(), user, answers)
                ? answering(user, answers, attempt)
                : refusal;
    }

    private boolean answer(String refusal, RestrictedLog user, Answers answers) {
        String before = answers.toString();
        MAY_WRITE.matcher(refusal).results().map(found -> found.group(1)).forEach(topic -> {
            if (topic.equals(Accounts.MID)) {
                answers.intermediate.add(topic);
            } else {
                answers.accepted.add("reread:" + topic);
            }
        });
        UNCERTAIN
                .matcher(refusal)
                .results()
                .forEach(found -> answers.accepted.add(Question.OWN_TOPIC.answerFor(found.group(1))));
        if (refusal.contains(Question.HIDDEN_GROUPS.answer())) {
            answers.accepted.add(Question.HIDDEN_GROUPS.answer());
        }
        if (refusal.contains("If this user sees all of its topics")
                && !refusal.contains("a later replay")
                && seesAll(user)) {
            answers.accepted.add(Question.HIDDEN_TOPICS.answer());
        }
        return !answers.toString().equals(before);
    }

    boolean seesAll(RestrictedLog user) {
        return Sets.union(
                        app.cluster().topics().names(),
                        Set.of(
                                DeploymentTopic.nameFor("app"),
                                LedgerTopic.of("app").topic()))
                .stream()
                .allMatch(topic -> user.allows(topic, DESCRIBE));
    }

    private Optional<RuntimeException> refusalOf(Runnable attempt) {
        try {
            attempt.run();
            return Optional.empty();
        } catch (KafkaException | IllegalArgumentException refusal) {
            app.cluster().timeline().note("  " + refusal);
            return Optional.of(refusal);
        }
    }

    /** Leaves out the records of producers, scratch topics, and a ledger or deployment topic that is still empty. */
    private Map<String, Object> contents() {
        LogTopics topics = app.cluster().topics();
        Map<String, Object> contents = new TreeMap<>();
        topics.lastCommittedOffsets("app")
                .forEach((partition, offset) -> contents.put("offset of " + partition, offset));
        for (Partition partition : app.cluster().partitions()) {
            String topic = partition.name().topic();
            int records = topic.startsWith(PREFIX)
                            || List.of(Accounts.INPUT, Accounts.MID, Catalog.PRICES, Catalog.ORDERS)
                                    .contains(topic)
                    ? partition.committed(0, partition.endOffset()).size()
                    : 0;
            if (records > 0 || !topic.contains("-streamwright-")) {
                contents.put(partition.toString(), List.of(topics.topicIds(Set.of(topic)), records));
            }
        }
        return contents;
    }

    private static final class KilledException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }
}
