package io.streamwright.testing.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.Violation;
import io.streamwright.shadow.ComparedOutput;
import io.streamwright.shadow.ShadowCleanup;
import io.streamwright.shadow.ShadowComparison;
import io.streamwright.shadow.SimulatedSwitch;
import io.streamwright.topology.ShadowTopics;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.utils.Bytes;

/**
 * Runs {@code compare} and {@code clear-up}, and checks them against the cluster.
 *
 * @param app the application in production
 */
record ShadowCommands(SimulatedApp app) {
    static final String COMPARED = "a comparison finds the keys that differ, and takes no lag for a difference";
    static final String CLEARED =
            "clearing up deletes the state of the application that has ended, and nothing else but copies";

    /** Returns false if a fault has stopped the command. */
    boolean compare(Successor shadow, Dice dice, boolean isFromSavepoint, boolean isUnchanged) {
        var names = new ShadowTopics(shadow.app().id());
        Function<String, Integer> size = output -> app.committedRecords(output).size()
                + app.committedRecords(names.copyOf(output)).size();
        Map<String, Integer> before = Maps.toMap(app.cluster().topics().names(), size::apply);
        var process = new CommandProcess(shadow.app(), dice, CommandProcess.Fate.UNHARMED, any -> {});
        List<ComparedOutput> outputs;
        try {
            app.runUntil(
                    "the original has committed", () -> !app.committedOffsets().isEmpty());
            outputs = SimulatedSwitch.compare(
                    ShadowComparison.of(shadow.app().settingsOfTools()).withSettleTime(Duration.ofSeconds(1)),
                    process.log(log -> log),
                    process.time(),
                    this::note);
        } catch (TimeoutException failure) {
            note(failure);
            if (isUnchanged && failure.getMessage().contains("makes no progress")) {
                throw new Violation(COMPARED, failure.toString(), failure);
            }
            return false;
        }
        for (ComparedOutput output : outputs) {
            String topic = output.topic();
            // A shadow from a savepoint lacks the keys that have not changed since.
            Map<Bytes, Bytes> copied = rowsIn(names.copyOf(topic));
            boolean differs = isFromSavepoint
                    ? !rowsIn(topic).entrySet().containsAll(copied.entrySet())
                    : !rowsIn(topic).equals(copied);
            boolean isIdle = size.apply(topic).equals(before.get(topic));
            boolean mustAgree =
                    (isIdle && !differs && !isFromSavepoint) || (isUnchanged && topic.equals(Bystanders.OUTPUT));
            if (output.hasDifferences() ? mustAgree : isIdle && differs) {
                throw new Violation(COMPARED, topic + " has " + output.counts());
            }
        }
        return true;
    }

    private Map<Bytes, Bytes> rowsIn(String topic) {
        Map<Bytes, Bytes> rows = new HashMap<>();
        app.committedRecords(topic)
                .forEach(record -> rows.compute(
                        Bytes.wrap(record.key()),
                        (key, old) -> record.value() == null ? null : Bytes.wrap(record.value())));
        return rows;
    }

    /** Runs the command with the settings of one application, as a dry run and then twice. */
    void clearUp(SimulatedApp named, SimulatedApp ended) {
        LogAdmin topics = app.cluster().topics();
        app.runUntil("the sessions have ended", () -> app.cluster().isAvailable() && !topics.hasMembers(ended.id()));
        app.cluster().writeSkippedMarkers(); // no instance is left to repair that of its last commit
        ShadowCleanup command = ShadowCleanup.of(named.settingsOfTools(), app.logOfTools());
        Set<String> before = Set.copyOf(topics.names());
        Switches.duringNoOutage(app, () -> note(command.plan()));
        assertThat(topics.names()).as("after a dry run").containsAll(before);
        Switches.duringNoOutage(app, command::run);
        Switches.duringNoOutage(app, command::run);
        Set<String> state = ended.tasks().stream()
                .flatMap(task ->
                        Sets.union(ended.changelogsOf(task), task.inputs().keySet()).stream())
                .map(TopicPartition::topic)
                .collect(Collectors.toSet());
        for (String topic : before) {
            boolean isOwn =
                    ApplicationIds.replacePrefix(topic, ended.id() + "-").equals(topic)
                            && topic.startsWith(ended.id() + "-");
            boolean stays = topics.names().contains(topic);
            if (stays ? isOwn && state.contains(topic) : !isOwn && !new ShadowTopics(named.id()).isCopy(topic)) {
                throw new Violation(CLEARED, topic + (stays ? " stays" : " is deleted"));
            }
        }
        assertThat(ended.committedOffsets()).as("the offsets of " + ended.id()).isEmpty();
    }

    private void note(Object event) {
        app.cluster().timeline().note(event);
    }
}
