package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.change.command.ApplicationLog;
import io.streamwright.change.command.CommandTime;
import io.streamwright.change.command.RunningInstances;
import io.streamwright.control.Entry;
import io.streamwright.control.Requests;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.GroupCommitSupport;
import io.streamwright.log.client.GroupCommitSupport.Writer;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.testing.Warnings;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a running instance does about the entries that commands append. */
final class RunningRequestsTest {
    @TempDir
    private Path directory;

    @Test
    void clockOfTheCommandIsBehind_instancePauses() {
        try (var app = new SimulatedApp(passing(), new Properties(), directory, 1)) {
            List.of("in", "out").forEach(topic -> app.createTopic(topic, 1));
            app.deploy(passing());

            append(
                    app,
                    new Entry.Pause(
                            Requests.Stage.PAUSED, app.cluster().timeline().nowMs() - 660_000));

            app.runUntil("the instance pauses", app.instances().get(0)::isPausedByCommand);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"instance", "task"})
    void shadowTakesOver_closesEachProducerThatHasWrittenACopy(String scope) {
        try (var original = new SimulatedApp(passing(), new Properties(), directory, 1);
                SimulatedApp shadow = original.addApplication(
                        "next", passing(), Map.of("shadow.of", "app", "transaction.scope", scope))) {
            Set<Writer> used = new HashSet<>();
            shadow.wrapInstances(log -> Proxies.mapping(
                    EngineLog.class, log, "groupCommit", (GroupCommitSupport plain) -> tracking(plain, used)));
            List.of("in", "out").forEach(topic -> original.createTopic(topic, 1));
            original.write(List.of(new ProducerRecord<>("in", null, 1L, "a", 1L)));
            original.deploy(passing());
            shadow.deploy(passing());
            original.runUntilQuiet(1_000);
            original.stop(false);
            assertThat(used).isNotEmpty();

            append(shadow, new Entry.Live());

            shadow.runUntil("those producers are closed", used::isEmpty);
            shadow.write(List.of(new ProducerRecord<>("in", null, 2L, "a", 2L)));
            shadow.runUntil("a new one has written", () -> shadow.read("out").size() == 2);
        }
    }

    @Test
    void originalSwitchesToAnother_runningShadowNamesTheSuccessor() {
        try (var original = new SimulatedApp(passing(), new Properties(), directory, 1);
                SimulatedApp shadow = original.addApplication("trial", passing(), Map.of("shadow.of", "app"))) {
            List.of("in", "out").forEach(topic -> original.createTopic(topic, 1));
            shadow.deploy(passing());

            append(original, new Entry.Retirement("next", Set.of()));

            assertThat(Warnings.of("io.streamwright.change.shadow.RetirementWatch", () -> shadow.runFor(12_000)))
                    .singleElement()
                    .asString()
                    .contains("app is retired for next");
        }
    }

    /** Collects the open writers that have written a record. */
    private static GroupCommitSupport tracking(GroupCommitSupport plain, Set<Writer> used) {
        return Proxies.mapping(
                GroupCommitSupport.class,
                plain,
                "openSharedWriter",
                (Writer writer) -> Proxies.around(Writer.class, writer, (method, arguments, call) -> {
                    if (method.startsWith("append")) {
                        used.add(writer);
                    } else if (method.equals("close")) {
                        used.remove(writer);
                    }
                    return call.get();
                }));
    }

    private static void append(SimulatedApp app, Entry entry) {
        try (ApplicationLog target =
                        ApplicationLog.target(app.id(), app.logOfTools().open("", Map.of()));
                var instances = new RunningInstances(target, CommandTime.SYSTEM, Map.of())) {
            instances.commit(List.of(entry));
        }
    }

    private static Topology passing() {
        var builder = new StreamsBuilder();
        builder.stream("in").to("out");
        return builder.build();
    }
}
