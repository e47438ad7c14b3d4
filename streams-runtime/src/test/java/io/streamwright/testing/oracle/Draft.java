package io.streamwright.testing.oracle;

import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Produced;
import io.streamwright.testing.oracle.Lineage.Trait;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;

/** A topology while it is generated, with what it requires of a run. */
final class Draft {
    static final String OUTPUT = "out";

    private final Choices choices;
    private final Workload workload;
    private final Service service;
    private final FailingRecords failures;
    private final Registry registry;
    private final StreamsBuilder builder = new StreamsBuilder();
    private final List<String> listing = new ArrayList<>();

    private String step;
    private Dice dice;
    private int nodesOfStep;
    private int delays;
    private boolean needsWatermarks;
    private boolean needsLiveSources;
    private boolean needsIdleTime;

    Draft(Choices choices, Workload workload, Service service) {
        this(choices, workload, service, failures -> new Registry(choices, failures));
    }

    Draft(Choices choices, Workload workload, Service service, Function<FailingRecords, Registry> registry) {
        this.service = service;
        this.choices = choices;
        this.workload = workload;
        this.failures = new FailingRecords(choices);
        this.registry = registry.apply(failures);
    }

    /** Adds the operators of one step, unless it is omitted. */
    void step(String name, Runnable operators) {
        if (choices.takes(name)) {
            always(name, operators);
        }
    }

    void always(String name, Runnable operators) {
        step = name;
        dice = choices.dice(name);
        nodesOfStep = 0;
        operators.run();
    }

    Dice dice() {
        return dice;
    }

    boolean has(Feature feature) {
        return choices.has(feature);
    }

    Workload workload() {
        return workload;
    }

    Service service() {
        return service;
    }

    FailingRecords failures() {
        return failures;
    }

    Registry registry() {
        return registry;
    }

    Serde<String> strings() {
        return registry.before(Serdes.String());
    }

    Serde<Long> longs() {
        return registry.before(Serdes.Long());
    }

    StreamsBuilder builder() {
        return builder;
    }

    String nextName() {
        return step + (nodesOfStep == 0 ? "" : "." + nodesOfStep);
    }

    /** Lists a node, and returns its name. */
    String add(String operator) {
        String name = nextName();
        nodesOfStep++;
        note(name + " = " + operator);
        return name;
    }

    void note(String line) {
        listing.add(line);
    }

    /** Returns whether a processor that changes nothing follows the node. */
    boolean addsProcessor(String node) {
        String name = node + "+";
        boolean adds = has(Feature.PROCESSORS) && choices.dice(name).oneIn(2) && choices.takes(name);
        if (adds) {
            note("  then a processor that changes nothing");
        }
        return adds;
    }

    /** Returns whether an asynchronous call follows the node. */
    boolean addsCall(String node) {
        String name = node + "?";
        boolean adds = has(Feature.CALLS) && choices.dice(name).oneIn(3) && choices.takes(name);
        if (adds) {
            note("  then a call that changes nothing");
        }
        return adds;
    }

    /** Returns the calls of the service that follow the node, if any. */
    Optional<CallChain> callsBehind(String node) {
        String name = node + "@";
        Dice ofCalls = choices.dice(name);
        return has(Feature.SERVICE_CALLS) && ofCalls.oneIn(5) && choices.takes(name)
                ? Optional.of(new CallChain(this, node, ofCalls))
                : Optional.empty();
    }

    /** Writes a node's records to the output, without the ticks. */
    void write(String node, KStream<?, Long> records) {
        records.filterNot(
                        (key, value) -> Workload.isTick(RandomTables.keyOf(key).name()))
                .selectKey((key, value) -> {
                    failures.mayRefuse(node, value);
                    return node + " " + RandomTables.keyOf(key);
                })
                .to(OUTPUT, Produced.with(strings(), longs()));
    }

    /** Returns whether a window would get no late record. The batch model has no notion of lateness. */
    boolean isOnTime(Lineage input) {
        return isOnTimeWithinItsTopics(input)
                && (!workload.lags() || input.topics().size() == 1);
    }

    /** Like {@link #isOnTime}, for a stream join. Behind calls, one side may lag for as long as it is not idle. */
    boolean isOnTimeInJoin(Lineage left, Lineage right, Lineage both) {
        return isOnTime(both)
                || (both.is(Trait.CALLED) && isOnTimeWithinItsTopics(both) && isOnTime(left) && isOnTime(right));
    }

    private boolean isOnTimeWithinItsTopics(Lineage input) {
        return !input.is(Trait.UNORDERED)
                && (!input.is(Trait.JOINED) || has(Feature.WINDOWS_BEHIND_JOINS))
                && (!input.is(Trait.HELD_IN_THIS_TASK) || has(Feature.HELD_RESULTS_IN_ONE_TASK));
    }

    /** Like {@link #isOnTime}, for the stream time of a whole task, in which another input can be ahead. */
    boolean keepsUpWithItsTask(Lineage input) {
        return isOnTime(input)
                && !workload.lags()
                && !input.is(Trait.SHIFTED)
                && !input.is(Trait.HELD_AT_THE_SOURCE)
                && (!input.is(Trait.HELD) || has(Feature.HELD_RESULTS_IN_ONE_TASK));
    }

    /** Notes that an operator drops late records. */
    void addWindow(Lineage input) {
        // Without watermarks, a path without a repartition overtakes one with it.
        needsWatermarks |= input.is(Trait.HELD) || (input.is(Trait.REKEYED) && input.is(Trait.MERGED));
        needsLiveSources |= input.is(Trait.HELD_AT_THE_SOURCE) && input.is(Trait.REKEYED);
        needsLiveSources |= input.is(Trait.HELD_BESIDE_ANOTHER_TOPIC);
        needsLiveSources |=
                input.is(Trait.CALLED) && workload.lags() && input.topics().size() > 1;
        needsLiveSources |= input.is(Trait.HELD_TWICE)
                && input.is(Trait.MERGED)
                && (has(Feature.TIMERS_ANYWHERE) || has(Feature.SERVICE_CALLS));
        needsIdleTime |= input.is(Trait.HELD) && input.topics().size() > 1;
    }

    /** Notes that an operator holds results until stream time advances. */
    void addDelay() {
        delays++;
    }

    /** Returns an upper bound for the operators on one path that hold results. */
    int delays() {
        return delays;
    }

    /** Returns whether records would be late without watermarks even if each were committed before the next. */
    boolean needsWatermarks() {
        return needsWatermarks;
    }

    /** Returns whether results may be late if the source partition that holds them is idle in between. */
    boolean needsLiveSources() {
        return needsLiveSources;
    }

    /** Returns whether held results may be late if their topic is idle while another topic jumps ahead. */
    boolean needsIdleTime() {
        return needsIdleTime;
    }

    @Override
    public String toString() {
        return String.join("\n", listing);
    }
}
