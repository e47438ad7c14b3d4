package io.streamwright.change.deploy;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.StreamsConfig;
import io.streamwright.assign.TaskLayout;
import io.streamwright.change.correct.CorrectionFeed;
import io.streamwright.change.correct.MendFeed;
import io.streamwright.change.correct.OutputPath;
import io.streamwright.change.fill.AgeLimits;
import io.streamwright.change.fill.Fills;
import io.streamwright.change.fill.LookupWait;
import io.streamwright.control.Deployment;
import io.streamwright.control.Entry;
import io.streamwright.control.Fill;
import io.streamwright.control.RecordedFill;
import io.streamwright.control.RecordedTopics;
import io.streamwright.control.TableOutput;
import io.streamwright.control.topic.DeploymentImage;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.control.topic.DeploymentWriter;
import io.streamwright.control.topic.UnfinishedRepair;
import io.streamwright.errors.IncompatibleDeploymentException;
import io.streamwright.log.LogRecord;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogErrors;
import io.streamwright.log.client.OutputPartitioner;
import io.streamwright.loop.Clock;
import io.streamwright.loop.Jitter;
import io.streamwright.settings.Strictness;
import io.streamwright.store.KeyWatch;
import io.streamwright.task.input.Orders;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.ShadowTopics;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses to start a topology whose stores are incompatible with the state that earlier runs of the application left.
 * It reads the {@link LogFacts}, lets a {@link Comparison} decide, and writes the result to the {@link DeploymentTopic}.
 *
 * <p>{@link #verify} runs before internal topics are created, so a refused start changes nothing. {@link #record} runs
 * when the group has admitted the instance and before its tasks open, so the descriptions cover all state that is ever
 * written.
 *
 * <p>Thread-safe: one lock, which {@link #topicId} does not take.
 */
public final class DeploymentCheck {
    private static final Logger LOG = LoggerFactory.getLogger(DeploymentCheck.class);

    private final String applicationId;
    private final StreamsConfig config;
    private final Blueprint topology;
    private final TaskLayout layout;
    private final Declaration declared;
    private final LogAdmin topics;
    private final DeploymentTopic deploymentTopic;
    private final DeploymentWriter writer;
    private final MergedInputsCheck mergedInputs;
    private final PendingWorkCheck pending;
    private final Readings readings;
    private final SerdeCheck serdes;
    private final Clock clock;
    private final Fills fills;
    private final CorrectionFeed corrections;
    private Set<String> editedStores = Set.of();
    private Set<String> formerTopics = Set.of();

    /** Includes those that were created between the verification and the recording. */
    private Set<String> missingChangelogs = Set.of();

    private Entry.Corrections plannedCorrections = Entry.Corrections.NONE;
    private Map<String, Entry.Mend> resends = Map.of();
    private Set<String> impaired = Set.of();
    private boolean needsRecording;
    private boolean needsAgeLimits;
    private boolean isCheckedSinceJoin;
    private boolean ignoresPartitioner;
    private boolean hasSeenTopicIds;
    // Volatile: read without the lock.
    private volatile String topicId = "";
    private volatile DeploymentImage image;
    private volatile Optional<RowTransit> transit = Optional.empty();

    public DeploymentCheck(Blueprint topology, TaskLayout layout, StreamsConfig config, EngineLog log, Clock clock) {
        this.applicationId = config.getString(StreamsConfig.APPLICATION_ID_CONFIG);
        this.topology = topology;
        this.layout = layout;
        this.declared = Declaration.of(topology, layout, config);
        this.topics = log.topics();
        this.deploymentTopic = new DeploymentTopic(log, applicationId);
        this.writer = new DeploymentWriter(deploymentTopic, clock);
        this.image = new DeploymentImage(applicationId, DeploymentImage.Presence.UNLISTED, /* hasShadowMark= */ false);
        this.mergedInputs = new MergedInputsCheck(topology, layout, topics, applicationId);
        this.pending = new PendingWorkCheck(
                log,
                applicationId,
                new OpenTransactions(log, clock, config.commitLimits().transactionTimeoutMs()));
        this.readings = new Readings(writer);
        this.serdes = new SerdeCheck(log, config, readings, clock);
        this.config = config;
        this.clock = clock;
        this.fills = new Fills(topology);
        this.corrections = new CorrectionFeed(topology, layout, fills, writer);
    }

    /**
     * Compares the topology with the application's earlier runs, and reports which stores and internal topics are kept,
     * new or no longer used. May be repeated after a retriable error.
     *
     * @throws IncompatibleDeploymentException if a store is incompatible with its existing state
     */
    public synchronized DeploymentReport verify() {
        boolean mayBeOutdated = deploymentTopic.hasOpenTransaction();
        Decision decision = compatibleDecision();
        new WindowedJoinCheck(declared).verify();
        mergedInputs.verify(decision.report(), Strictness.of(config.originals()));
        declared.accepted()
                .entries()
                .forEach(entry -> decision.report()
                        .warning(StreamsConfig.DEPLOYMENT_ACCEPTED_CHANGES_CONFIG + " lists " + entry
                                + (declared.stores().containsKey(entry)
                                        ? ", which accepts every kind of change of that store"
                                        : "")
                                + ". Remove it when it is no longer needed"));
        impaired = decision.report().impaired();
        needsRecording = mayBeOutdated || decision.hasChanges();
        follow(decision.after().fill());
        fills.recorded(decision.after().state());
        plannedCorrections = decision.after().corrections();
        corrections.follow(needsRecording ? Entry.Corrections.NONE : plannedCorrections);
        resends = decision.before().resends();
        editedStores = decision.after().state().editedStores();
        formerTopics = topicsOnlyOf(decision.before());
        ignoresPartitioner = OutputPartitioner.isCustom(config) && declared.mustKeepHash(decision.before());
        if (ignoresPartitioner) {
            decision.report()
                    .warning(
                            "setting partitioner.class has no effect: the application has run without it, and placed the"
                                    + " rows of stores by the hash of their keys. Remove it, or reset the application with --to-earliest. If it chooses"
                                    + " the same partitions for those keys, list it once in "
                                    + StreamsConfig.DEPLOYMENT_ACCEPTED_CHANGES_CONFIG);
        }
        return decision.report();
    }

    private Set<String> topicsOnlyOf(Deployment before) {
        Set<String> former =
                new HashSet<>(RecordedTopics.derivedFrom(before.descriptions().values())
                        .internal()
                        .keySet());
        before.topics()
                .ifPresent(
                        recorded -> former.addAll(Sets.union(recorded.internal().keySet(), recorded.outputs())));
        former.removeAll(Sets.union(
                declared.topics().internal().keySet(), declared.topics().outputs()));
        return former.isEmpty() ? Set.of() : Set.copyOf(Sets.intersection(former, topics.names()));
    }

    /** Returns the existing topics that an earlier version has written, and this one does not. */
    public synchronized Set<String> formerTopics() {
        return formerTopics;
    }

    /** Creates the partitioner that suits the verified state. The caller must close it. */
    public synchronized OutputPartitioner openPartitioner() {
        return ignoresPartitioner
                ? OutputPartitioner.DEFAULT
                : OutputPartitioner.of(
                        config,
                        topic -> topology.sources().stream()
                                .anyMatch(source -> Stream.of(topic, ShadowTopics.writtenFor(topic, config))
                                        .anyMatch(read -> source.names(read, applicationId) || source.matches(read))));
    }

    /**
     * Writes the descriptions of the verified stores to the {@link DeploymentTopic}, unless it is up to date. May be
     * repeated after a retriable error.
     *
     * @throws IncompatibleDeploymentException if another instance has recorded incompatible stores in the meantime
     */
    public synchronized void record() {
        if (needsRecording) {
            write();
        } else if (image.awaitsConversion()) {
            convert();
        }
        if (!isCheckedSinceJoin) { // a command may have begun since the verification
            UnfinishedRepair.refuseStart(topics, applicationId, Deployment.EMPTY);
            isCheckedSinceJoin = true;
        }
        if (needsAgeLimits) { // only now do the new topics exist
            fills.obey(AgeLimits.of(fills.plan(), topic -> settingsOf(topic.resolve(applicationId))));
            needsAgeLimits = false;
        }
    }

    /** The group has admitted this instance, so all of its members can read the result. */
    private void convert() {
        try {
            writer.update(UnaryOperator.identity());
        } catch (ApiException denied) {
            if (!LogErrors.isDenied(denied)) {
                throw denied;
            }
            LOG.info("topic {} is converted only in memory: {}", deploymentTopic.name(), denied.toString());
        }
    }

    /** Falls back on the settings with which the application creates the topic. */
    private Map<String, String> settingsOf(String topic) {
        Optional<Map<String, String>> effective =
                topics.names().contains(topic) ? topics.effectiveConfig(topic) : Optional.empty();
        return effective
                .or(() -> layout.internalTopics().stream()
                        .filter(spec -> spec.name().equals(topic))
                        .map(TopicSpec::config)
                        .findAny())
                .orElse(Map.of());
    }

    private void write() {
        try {
            boolean isNew = deploymentTopic.createIfMissing(config.topicSettings());
            // An instance that may not read the record must not write it. Reading throws the reason.
            if (!isNew && deploymentTopic.hasOpenTransaction()) {
                deploymentTopic.read();
                writer.fence();
            }
            Decision decision = compatibleDecision();
            isCheckedSinceJoin = true;
            if (image.presence() == DeploymentImage.Presence.HIDDEN) {
                deploymentTopic.read();
                throw new TimeoutException("the ACLs of topic " + deploymentTopic.name() + " have just changed");
            }
            if (decision.hasChanges() || image.awaitsConversion()) {
                writer.replace(decision.before(), decision.after());
            }
            follow(decision.after().fill());
            fills.recorded(decision.after().state());
            corrections.follow(decision.after().corrections());
            resends = decision.after().resends();
        } catch (ApiException denied) {
            if (!LogErrors.isDenied(denied)) {
                throw denied;
            }
            fills.recorded(image.deployment().state());
            Set<String> unfilled = fills.plan().fill().targets();
            if (!unfilled.isEmpty()) {
                LOG.warn(
                        "{} cannot be filled without topic {}. If they are new, they lack the existing rows of their tables",
                        unfilled,
                        deploymentTopic.name());
                follow(Optional.empty());
            }
            plannedCorrections
                    .outputs()
                    .forEach(output -> LOG.warn(
                            "{}",
                            TableOutput.warning(
                                    output,
                                    Optional.of("the application cannot write topic " + deploymentTopic.name()))));
            // Applications whose topics are created by hand must run without this one.
            LOG.warn(
                    "cannot record the deployment of application {}, so incompatible changes of its stores may go unnoticed. Create topic {}"
                            + " with 1 partition and cleanup.policy=compact, and allow READ and WRITE on it: {}",
                    applicationId,
                    deploymentTopic.name(),
                    denied.toString());
        }
        needsRecording = false;
    }

    /** Returns whether the check has shown that the log gives its topics ids. */
    public synchronized boolean hasSeenTopicIds() {
        return hasSeenTopicIds;
    }

    /** Returns the image that the last check has read. */
    public DeploymentImage image() {
        return image;
    }

    /** Returns what the tasks must fill. That is final once {@link #record} has returned. */
    public Fills fills() {
        return fills;
    }

    /** Returns what the tasks must correct. That is final once {@link #record} has returned. */
    public CorrectionFeed corrections() {
        return corrections;
    }

    /** Returns the recorded requests for the rows that outputs lack. That is final once {@link #record} has returned. */
    public synchronized Map<String, Entry.Mend> resends() {
        return resends;
    }

    /** Creates what gives the steps of a mend to the tasks. */
    public MendFeed createMendFeed(Supplier<TaskLayout> tasks, Orders.Source orders, Executor background) {
        Map<String, OutputPath> served = Maps.filterEntries(
                corrections.paths(),
                path -> OutputMarks.obstacleToMending(path.getKey(), path.getValue(), declared.accepted())
                        .isEmpty());
        return new MendFeed(
                topology,
                Maps.filterValues(corrections.paths(), OutputPath::takesRows),
                served.keySet(),
                tasks,
                fills,
                writer,
                orders,
                background);
    }

    private void follow(Optional<RecordedFill> next) {
        var lookups = new LookupWait(
                topology, applicationId, next.map(RecordedFill::incomplete).orElse(Set.of()));
        transit = next.map(recorded -> new RowTransit(recorded, lookups, topology.tables(), applicationId));
        fills.await(lookups, next.map(RecordedFill::racing).orElse(Set.of()));
        needsAgeLimits = next.isPresent();
        fills.follow(next.map(RecordedFill::fill).orElse(Fill.NONE));
    }

    /** Returns the job that removes the fill from the record when it is finished. */
    public FillEnd fillEnd(Jitter jitter) {
        return new FillEnd(writer, topics, applicationId, () -> transit, jitter);
    }

    /** Returns the id that the {@link DeploymentTopic} had at the last check; empty if it is missing or has none. */
    public String topicId() {
        return topicId;
    }

    private Decision compatibleDecision() {
        Decision decision = decide();
        if (!decision.report().isCompatible()) {
            // Another instance may have created its topics and committed between the lookups; by now all of that is
            // visible.
            decision = decide();
        }
        decision.report().requireCompatible();
        return decision;
    }

    private Decision decide() {
        // Without READ on the topic, the application runs as it does without the topic, and record() says so.
        image = deploymentTopic.readIfAllowed();
        var facts = new LogFacts(
                declared, image, topics, missingChangelogs, corrections.paths().keySet());
        missingChangelogs = facts.missingChangelogs();
        hasSeenTopicIds = facts.ids().values().stream().anyMatch(id -> !id.equals(Uuid.ZERO_UUID));
        topicId = facts.idOf(deploymentTopic.name());
        var report = new DeploymentReport(applicationId, declared.accepted());
        Deployment next = new Comparison(
                        declared, facts, corrections.paths(), serdes, readings, pending, clock.nowMs(), report)
                .decide(impaired);
        return new Decision(image.deployment(), next, report);
    }

    /** Returns the verified stores for which forwarded edits of a savepoint wait. */
    public synchronized Set<String> editedStores() {
        return editedStores;
    }

    /** Returns the watches that continue the check while keys are processed. */
    public synchronized Map<String, KeyWatch> keyWatches() {
        return serdes.keyWatches(topology.stores().values());
    }

    /** Returns, by topic, the readers that try the serdes on the rows which tasks write. */
    public synchronized Map<String, ObjLongConsumer<List<LogRecord>>> rowReaders() {
        return serdes.rowReaders(
                layout.internalTopics().stream().map(TopicSpec::name).collect(Collectors.toSet()));
    }

    public Readings readings() {
        return readings;
    }

    private record Decision(Deployment before, Deployment after, DeploymentReport report) {
        boolean hasChanges() {
            return !before.equals(after);
        }
    }
}
