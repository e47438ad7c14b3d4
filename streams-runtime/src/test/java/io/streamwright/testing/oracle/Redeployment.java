package io.streamwright.testing.oracle;

import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.errors.IncompatibleDeploymentException;
import io.streamwright.runtime.SimulatedApp;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Properties;

/**
 * Stops a chain of calls, delays and repartitions at a random moment, and starts a version with further operators, which
 * renumber the generated names. If that is refused, the first version continues. Either way all records must come out.
 *
 * <p>The chain has no aggregation, since a renamed one starts empty.
 */
final class Redeployment {
    static final String PENDING_WORK = "after a deployment all pending work comes out, or the start is refused";

    private static final String SOURCE = Workload.STREAMS.get(0);
    private static final int OPERATORS = 3;

    private final Choices choices;
    private final List<Object> history;
    private final Workload workload;
    private final Service service = new Service();

    private record Version(Topology topology, RandomStreams.Node result) {}

    Redeployment(Choices choices, List<Object> history) {
        this.choices = choices.without(
                EnumSet.of(Feature.CALLS, Feature.SERVICE_CALLS, Feature.PROCESSORS, Feature.FAILING_RECORDS));
        this.history = history;
        this.workload = Workload.draw(this.choices, List.of(SOURCE));
    }

    void check(Path directory) {
        Dice dice = choices.dice("deployment");
        Version first = build(0, 0);
        Version second = build(dice.between(0, OPERATORS - 1), dice.between(1, 2));
        var settings = new Properties();
        settings.put(StreamsConfig.STRICT_CONFIG, "true"); // the replacement jars would only warn of unread records
        try (var app = new SimulatedApp(first.topology, settings, directory, choices.seed())) {
            service.begin(dice, app.cluster().timeline(), app::steppingProcess);
            app.createTopic(SOURCE, workload.partitions());
            app.createTopic(Draft.OUTPUT, 1);
            app.write(workload.records().stream().map(Workload.Input::toRecord).toList());
            app.deploy(first.topology);
            app.runUntil(
                    "the first commit",
                    () -> workload.records().isEmpty()
                            || !app.committedOffsets().isEmpty());
            app.runFor(dice.pick(List.of(0, 100, 1_000, 20_000)));
            stop(app, dice.oneIn(2));
            try {
                app.deploy(second.topology);
            } catch (IncompatibleDeploymentException refusal) {
                history.add(refusal.getMessage());
                app.deploy(first.topology);
            }
            for (int number = 1; number <= OPERATORS; number++) {
                app.write(workload.ticks(number).stream()
                        .map(tick -> new Workload.Input("", SOURCE, tick).toRecord())
                        .toList());
            }
            app.runUntilQuiet(4_000);
            RandomTopology.assertSame(
                    "the output", RandomTopology.eventsOf("result", app.read(Draft.OUTPUT)), first.result.expected());
            service.checkEnd();
        }
    }

    private void stop(SimulatedApp app, boolean crashes) {
        history.add(app.elapsedMs() + (crashes ? ": crash" : ": close"));
        app.stop(crashes);
    }

    private Version build(int changedAt, int filters) {
        var draft = new Draft(choices, workload, service);
        var streams = new RandomStreams(draft);
        draft.always(SOURCE, () -> streams.addSource(SOURCE));
        for (int index = 0; index < OPERATORS; index++) {
            for (int added = 0; index == changedAt && added < filters; added++) {
                draft.always("added" + added, () -> streams.pass(streams.last()));
            }
            draft.step("d" + index, () -> streams.hold(streams.last()));
        }
        draft.write("result", streams.last().stream());
        history.add("a version to deploy:\n" + draft);
        return new Version(draft.builder().build(), streams.last());
    }
}
