package io.streamwright.shadow;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Preconditions;
import com.google.common.collect.Collections2;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.StreamsConfig;
import io.streamwright.change.command.ApplicationLog;
import io.streamwright.change.command.CommandTime;
import io.streamwright.change.shadow.ShadowRecord;
import io.streamwright.control.Deployment;
import io.streamwright.control.Rewind;
import io.streamwright.control.TableOutput;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProvider;
import io.streamwright.log.client.LogProviders;
import io.streamwright.shadow.ComparedOutput.Finding;
import io.streamwright.topology.ShadowTopics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the outputs of a shadow with those of its original, while both may run. It writes nothing to the log. Immutable.
 *
 * <p>It notes the ends of the outputs, and then waits until each side has produced all results of the input that the other had read
 * by then. A result from before those ends that still has no counterpart is a difference, and not lag.
 *
 * <p>Keys that change during the wait differ if all of them keep getting different values for the same timestamps.
 * Otherwise such a key agrees if the sides have a value in common, and is undecided if not. A comparison of events
 * leaves out what the original repeats after a restore or reset. It needs about 50 bytes of temporary disk for each
 * record.
 *
 * <p>If the shadow began with a savepoint, the comparison covers the results since then, or since the shadow's first
 * start if the original was stopped for the savepoint. It then notices neither an event that the shadow repeats from
 * before, nor a missing result in a topic that is chosen for each record.
 *
 * <p>Without a savepoint, a table has only the rows that the shadow has written, so its output is compared whole. Events
 * and windows are compared since the shadow's first start if it began behind the first record of any input.
 */
public final class ShadowComparison {
    private static final Logger LOG = LoggerFactory.getLogger(ShadowComparison.class);
    private static final Duration DEFAULT_SETTLE_TIME = Duration.ofSeconds(5);
    private static final long MAX_START_MS = 60_000;
    private static final long POLL_MS = 500;

    private final StreamsConfig settings;
    private final Set<String> selected;
    private final Set<String> events;
    private final BiFunction<String, LogRecord, byte[]> values;
    private final Duration settleTime;

    private ShadowComparison(
            StreamsConfig settings,
            Set<String> selected,
            Set<String> events,
            BiFunction<String, LogRecord, byte[]> values,
            Duration settleTime) {
        this.settings = settings;
        this.selected = Set.copyOf(selected);
        this.events = Set.copyOf(events);
        this.values = values;
        this.settleTime = settleTime;
    }

    /**
     * Returns a comparison of all outputs by the bytes of each key's last value.
     *
     * @param settings the shadow's: {@code application.id}, {@code bootstrap.servers} and client settings
     */
    public static ShadowComparison of(Map<?, ?> settings) {
        return new ShadowComparison(
                new StreamsConfig(settings),
                Set.of(),
                Set.of(),
                (_, record) -> requireNonNull(record.value()),
                DEFAULT_SETTLE_TIME);
    }

    /** Returns a copy that compares only these outputs, or all if none is given. */
    public ShadowComparison only(Set<String> outputs) {
        return new ShadowComparison(settings, outputs, events, values, settleTime);
    }

    /** Returns a copy that compares every record of these outputs, in any order. Records without a key are always compared so. */
    public ShadowComparison withEvents(Set<String> outputs) {
        return new ShadowComparison(settings, selected, outputs, values, settleTime);
    }

    /**
     * Returns a copy that compares only a part of each value.
     *
     * @param part gets the name of the output and a record of either side that is no tombstone
     */
    public ShadowComparison comparingValuesBy(BiFunction<String, LogRecord, byte[]> part) {
        return new ShadowComparison(settings, selected, events, part, settleTime);
    }

    /** Returns a copy that waits this long, instead of 5 seconds, for results that follow their input, such as those of windows and calls. */
    public ShadowComparison withSettleTime(Duration time) {
        Preconditions.checkArgument(!time.isNegative(), "the settle time is negative: %s", time);
        return new ShadowComparison(settings, selected, events, values, time);
    }

    /** Like {@link #run(Consumer)}, and logs its progress. */
    public List<ComparedOutput> run() {
        return run(LOG::info);
    }

    /**
     * Waits for the shadow to start and catch up, and compares the outputs. It needs about 50 bytes in {@code java.io.tmpdir} for each record of
     * an output and its copy.
     *
     * @param progress receives lines of text
     * @return the results, sorted by topic
     * @throws IllegalArgumentException if the application has never run as a shadow, or lacks an output that was named
     * @throws org.apache.kafka.common.errors.TimeoutException if a side lags and makes no progress for a minute
     */
    public List<ComparedOutput> run(Consumer<String> progress) {
        ApplicationLog.requireLog(settings, "compared");
        return run(LogProviders.installed(), CommandTime.SYSTEM, progress);
    }

    List<ComparedOutput> run(LogProvider logs, CommandTime time, Consumer<String> progress) {
        Map<String, Object> clients = new HashMap<>(settings.originals());
        clients.remove(StreamsConfig.APPLICATION_ID_CONFIG); // it would claim the directory of an embedded log
        try (EngineLog log = logs.open(settings.bootstrapServers(), clients)) {
            var names = new ShadowTopics(settings.applicationId());
            ApplicationLog application = ApplicationLog.target(names.id(), log);
            application.checkRole();
            if (settings.getString(StreamsConfig.SHADOW_OF_CONFIG) != null) {
                awaitFirstStart(log, names, time, progress);
            }
            ShadowRecord shadow = ShadowRecord.require(log, names);
            Preconditions.checkArgument(
                    !new DeploymentTopic(log, names.id()).read().isLive(),
                    "application %s has taken over from %s, so there is nothing to compare",
                    names.id(),
                    shadow.original());
            ApplicationLog.target(shadow.original(), log).checkRole();
            var lag = new LagWait(application, shadow, time, progress);
            lag.awaitShadow(); // a shadow that is far behind would leave most keys undecided
            Set<String> outputs = outputs(log.topics().names(), names);
            Set<String> both = Sets.union(outputs, Set.copyOf(Collections2.transform(outputs, names::copyOf)));
            Map<TopicPartition, Long> due = log.topics().stableOffsets(application.partitionsOf(both));
            lag.await();
            time.sleepMs(settleTime.toMillis());
            Deployment deployment = application.readImage().deployment();
            var scan = new OutputScan(
                    log,
                    names,
                    shadow.beginning(),
                    shadow.beginning().hasState()
                            ? Set.of()
                            : Sets.difference(tablesWithoutWindows(deployment), events),
                    due,
                    log.topics().endOffsets(application.partitionsOf(both)),
                    values,
                    mayHaveRepeated(log, shadow.original()));
            Map<String, TableOutput> tables = deployment.outputs().orElse(Map.of());
            List<ComparedOutput> results = new ArrayList<>();
            for (String output : outputs) {
                progress.accept("reading " + output + " and its copy");
                ComparedOutput result = scan.compare(output, events.contains(output), progress);
                results.add(result);
                boolean isTable = tables.containsKey(output)
                        && tables.get(output).obstacle().isEmpty();
                if (!isTable && result.count(Finding.DIFFERS) + result.count(Finding.UNDECIDED) > 0) {
                    progress.accept("output " + output
                            + " was compared by the last value of each key. If it holds events, their order may differ: use --events "
                            + output);
                }
            }
            return results;
        }
    }

    private static Set<String> tablesWithoutWindows(Deployment deployment) {
        return Maps.filterValues(deployment.outputTopics(), topic -> !topic.hasWindows())
                .keySet();
    }

    /** A restore or reset makes an application write its events again. */
    private static boolean mayHaveRepeated(EngineLog log, String original) {
        return !new DeploymentTopic(log, original)
                .readIfAllowed().events().rewinds().values().stream().allMatch(Rewind.NOTHING::equals);
    }

    /** A script launches the shadow and the comparison together. */
    private static void awaitFirstStart(
            EngineLog log, ShadowTopics names, CommandTime time, Consumer<String> progress) {
        for (long waitedMs = 0; waitedMs < MAX_START_MS; waitedMs += POLL_MS) {
            if (ShadowRecord.read(log, names).filter(ShadowRecord::hasStarted).isPresent()) {
                return;
            }
            if (waitedMs == 0) {
                progress.accept("waiting for " + names.id() + " to start");
            }
            time.sleepMs(POLL_MS);
        }
    }

    /** An output that is chosen for each record has no copy until the shadow writes it, and is compared if it is named. */
    private Set<String> outputs(Set<String> existing, ShadowTopics names) {
        Set<String> copied = existing.stream()
                .filter(names::isCopy)
                .map(names::declaredName)
                .collect(Collectors.toCollection(TreeSet::new));
        Set<String> unknown = Sets.difference(Sets.union(selected, events), Sets.union(copied, existing));
        Preconditions.checkArgument(unknown.isEmpty(), "there are no outputs %s. Choose among %s", unknown, copied);
        Set<String> outputs = new TreeSet<>(Sets.union(selected.isEmpty() ? copied : selected, events));
        Preconditions.checkArgument(!outputs.isEmpty(), "shadow %s has no output topic to compare", names.id());
        return outputs;
    }
}
