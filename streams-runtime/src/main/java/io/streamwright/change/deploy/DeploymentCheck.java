package io.streamwright.change.deploy;

import com.google.common.base.Suppliers;
import com.google.common.collect.Collections2;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import io.streamwright.StreamsConfig;
import io.streamwright.Strictness;
import io.streamwright.assign.Subscription;
import io.streamwright.assign.TaskLayout;
import io.streamwright.change.correct.CorrectionFeed;
import io.streamwright.change.deploy.AcceptedChanges.Kind;
import io.streamwright.change.fill.AgeLimits;
import io.streamwright.change.fill.Fills;
import io.streamwright.change.fill.LookupWait;
import io.streamwright.change.input.FormerInputs;
import io.streamwright.change.input.InputReaders;
import io.streamwright.change.input.PresentValue;
import io.streamwright.control.Builds;
import io.streamwright.control.Deployment;
import io.streamwright.control.DeploymentImage;
import io.streamwright.control.DeploymentTopic;
import io.streamwright.control.DeploymentWriter;
import io.streamwright.control.EditMarks;
import io.streamwright.control.Entry;
import io.streamwright.control.Fill;
import io.streamwright.control.Partitioning;
import io.streamwright.control.RecordedFill;
import io.streamwright.control.RecordedSerdes;
import io.streamwright.control.RecordedTopics;
import io.streamwright.control.RepairMark;
import io.streamwright.control.StoreRecord;
import io.streamwright.control.TableOutput;
import io.streamwright.errors.IncompatibleDeploymentException;
import io.streamwright.log.LogClient;
import io.streamwright.log.LogErrors;
import io.streamwright.log.LogRecord;
import io.streamwright.log.LogTopics;
import io.streamwright.log.OutputPartitioner;
import io.streamwright.log.TopicSpec;
import io.streamwright.loop.Clock;
import io.streamwright.loop.Jitter;
import io.streamwright.store.KeyWatch;
import io.streamwright.store.RowEdits;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.ShadowTopics;
import io.streamwright.topology.SinkDefinition;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses to start a topology whose stores are incompatible with the state that earlier runs of the application left.
 * It compares the stores with their descriptions in the {@link DeploymentTopic}, which it keeps up to date.
 *
 * <p>{@link #verify} runs before internal topics are created, so a refused start changes nothing. {@link #record} runs
 * when the group has admitted the instance and before its tasks open, so the descriptions cover all state that is ever
 * written.
 *
 * <p>Thread-safe: one lock, which {@link #topicId} does not take.
 */
public final class DeploymentCheck {
    private static final Logger LOG = LoggerFactory.getLogger(DeploymentCheck.class);

    private static final Pattern INTERNAL_TOPIC =
            Pattern.compile(".+-(changelog|repartition|(?i:subscription-(registration|response))(-\\d+)?-topic)");

    private final String applicationId;
    private final StreamsConfig config;
    private final Blueprint topology;
    private final TaskLayout layout;
    private final KeyPaths paths;
    private final RecordedTopics ownTopics;
    private final SortedMap<String, DeclaredStore> stores;
    private final AcceptedChanges accepted;
    private final LogTopics topics;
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
    private final Set<String> missingChangelogs = new HashSet<>();

    private Entry.Corrections plannedCorrections = Entry.Corrections.NONE;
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

    public DeploymentCheck(Blueprint topology, TaskLayout layout, StreamsConfig config, LogClient log, Clock clock) {
        this.applicationId = config.getString(StreamsConfig.APPLICATION_ID_CONFIG);
        this.topology = topology;
        this.layout = layout;
        this.ownTopics = RecordedTopics.of(topology, layout, config);
        this.paths = new KeyPaths(topology, layout, applicationId, OutputPartitioner.isCustom(config));
        this.stores = DeclaredStore.allOf(topology, layout, paths, applicationId);
        this.accepted = AcceptedChanges.of(config);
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
        Comparison comparison = compatibleComparison();
        mergedInputs.verify(comparison.report(), Strictness.of(config.originals()));
        accepted.entries()
                .forEach(entry -> comparison
                        .report()
                        .warning(StreamsConfig.DEPLOYMENT_ACCEPTED_CHANGES_CONFIG + " lists " + entry
                                + (stores.containsKey(entry)
                                        ? ", which accepts every kind of change of that store"
                                        : "")
                                + ". Remove it when it is no longer needed"));
        impaired = comparison.report().impaired();
        needsRecording = mayBeOutdated || comparison.hasChanges();
        follow(comparison.after().fill());
        fills.recorded(comparison.after().stores());
        plannedCorrections = comparison.after().corrections();
        corrections.follow(needsRecording ? Entry.Corrections.NONE : plannedCorrections);
        editedStores = comparison.after().editedStores();
        formerTopics = topicsOnlyOf(comparison.before());
        ignoresPartitioner = OutputPartitioner.isCustom(config) && mustKeepHash(comparison.before());
        if (ignoresPartitioner) {
            comparison
                    .report()
                    .warning("setting partitioner.class has no effect: an earlier release ignored it, and placed the"
                            + " rows of stores by the hash of their keys. Remove it, or reset the application. If it chooses"
                            + " the same partitions for those keys, list it once in "
                            + StreamsConfig.DEPLOYMENT_ACCEPTED_CHANGES_CONFIG);
        }
        return comparison.report();
    }

    private Set<String> topicsOnlyOf(Deployment before) {
        Set<String> former = new HashSet<>(
                RecordedTopics.derivedFrom(before.stores().values()).internal().keySet());
        before.topics()
                .ifPresent(
                        recorded -> former.addAll(Sets.union(recorded.internal().keySet(), recorded.outputs())));
        former.removeAll(Sets.union(ownTopics.internal().keySet(), ownTopics.outputs()));
        return former.isEmpty() ? Set.of() : Set.copyOf(Sets.intersection(former, topics.names()));
    }

    /** Returns the existing topics that an earlier version has written, and this one does not. */
    public synchronized Set<String> formerTopics() {
        return formerTopics;
    }

    /** Returns whether {@code partitioner.class} could send keys away from the rows that were written without it. */
    private boolean mustKeepHash(Deployment recorded) {
        return !accepted.entries().contains("partitioner.class")
                && recorded.topics().map(RecordedTopics::ignoresPartitioner).orElse(true)
                && recorded.stores().values().stream().anyMatch(store -> !store.isOrphaned())
                && layout.inputPartitions(part -> !part.stores().isEmpty()).keySet().stream()
                        .anyMatch(input -> ownTopics.internal().containsKey(input) || ownTopics.mayWrite(input));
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
        }
        if (!isCheckedSinceJoin) { // a command may have begun since the verification
            RepairMark.refuseStart(topics, applicationId, Deployment.EMPTY);
            isCheckedSinceJoin = true;
        }
        if (needsAgeLimits) { // only now do the new topics exist
            fills.obey(AgeLimits.of(fills.plan(), topic -> settingsOf(topic.resolve(applicationId))));
            needsAgeLimits = false;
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
            Comparison comparison = compatibleComparison();
            isCheckedSinceJoin = true;
            if (image.presence() == DeploymentImage.Presence.HIDDEN) {
                deploymentTopic.read();
                throw new TimeoutException("the ACLs of topic " + deploymentTopic.name() + " have just changed");
            }
            if (comparison.hasChanges()) {
                writer.replace(comparison.before(), comparison.after());
            }
            follow(comparison.after().fill());
            fills.recorded(comparison.after().stores());
            corrections.follow(comparison.after().corrections());
        } catch (ApiException denied) {
            if (!LogErrors.isDenied(denied)) {
                throw denied;
            }
            fills.recorded(image.deployment().stores());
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
                                    output, "the application cannot write topic " + deploymentTopic.name())));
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

    private Comparison compatibleComparison() {
        Comparison comparison = compare();
        if (!comparison.report().isCompatible()) {
            // Another instance may have created its topics and committed between the lookups; by now all of that is
            // visible.
            comparison = compare();
        }
        comparison.report().requireCompatible();
        return comparison;
    }

    /** A topic of the last deployment that the ACLs now hide may hold pending work, so it counts as existing. */
    private Set<String> existingTopics(Set<String> listed, Map<String, StoreRecord> before) {
        Set<String> existing = new HashSet<>(listed);
        for (String topic : RecordedTopics.derivedFrom(
                        Maps.filterValues(before, store -> !store.isOrphaned()).values())
                .internal()
                .keySet()) {
            try {
                if (!existing.contains(topic)) {
                    existing.addAll(topics.partitionCounts(Set.of(topic)).keySet());
                }
            } catch (TopicAuthorizationException hidden) {
                existing.add(topic);
            }
        }
        return existing;
    }

    private Comparison compare() {
        // Without READ on the topic, the application runs as it does without the topic, and record() says so.
        image = deploymentTopic.readIfAllowed();
        Deployment recorded = image.deployment();
        Supplier<Map<TopicPartition, OffsetAndMetadata>> committed =
                Suppliers.memoize(() -> topics.lastCommittedOffsets(applicationId));
        Supplier<Set<String>> listed = Suppliers.memoize(topics::names);
        RepairMark.refuseStart(committed, listed, applicationId, recorded);
        Map<String, StoreRecord> before = recorded.stores();
        Set<String> existing = existingTopics(listed.get(), before);
        RecordedTopics written = new RoleCheck(config, image, topics).verify(existing, ownTopics);
        InputReaders readers = InputReaders.of(topology, layout, applicationId);
        Map<String, Uuid> ids = topicIds(readers, existing);
        hasSeenTopicIds = ids.values().stream().anyMatch(id -> !id.equals(Uuid.ZERO_UUID));
        Map<String, StoreRecord> after = describeStores(readers, ids);
        var report = new DeploymentReport(applicationId, Strictness.of(config.originals()), accepted);
        var compatibility = new StoreCompatibility(topics, committed, existing, layout);
        var missed = new MissedInput(topology, layout, committed, before);
        Stream.concat(
                        stores.values().stream().map(DeclaredStore::topic),
                        layout.internalTopics().stream().map(TopicSpec::name))
                .filter(topic -> !existing.contains(topic))
                .forEach(missingChangelogs::add);
        var fillCheck = new FillCheck(topology, layout, applicationId, topics, existing, before, committed);
        Optional<RecordedFill> planned = fillCheck.plan(after, missingChangelogs, accepted, clock.nowMs(), report);
        Fill fill = planned.map(RecordedFill::fill).orElse(Fill.NONE);
        report.filled(fill);
        var owners = new NameOwners(topology, before, after);
        stores.forEach((name, store) -> {
            StoreRecord old = before.get(name);
            StoreRecord now = Objects.requireNonNull(after.get(name));
            StoreRecord ofRows = now.topic().isEmpty() || existing.contains(now.topic()) ? old : null;
            Optional<String> conflict = compatibility.conflict(
                    store, old, now, owners.isUnnamed(name) && !fill.cleared().contains(name));
            conflict.ifPresentOrElse(
                    reason -> report.incompatible(Kind.STATE, name, reason),
                    () -> owners.verify(
                            name,
                            () -> !fill.cleared().contains(name)
                                    && compatibility.mayHaveRows(now)
                                    && !pending.isEmptyHolder(store),
                            report));
            if (old != null && conflict.isPresent() && compatibility.hasKeysWithoutItsWindows(old, now)) {
                report.unusable(Kind.STATE, name);
            }
            boolean hasSameFormat = conflict.isEmpty()
                    || (old != null
                            && old.shape().equals(now.shape())
                            && old.partitioning()
                                    .map(Partitioning::kind)
                                    .equals(Optional.of(store.role().kind())));
            RecordedSerdes read = serdes.check(
                    store,
                    ofRows,
                    hasSameFormat && now.hasOwnChangelog() && existing.contains(now.topic()),
                    fill.cleared().contains(name),
                    report);
            StoreRecord next = readings.addTo(now.following(old, read), ofRows);
            if ((now.hasOwnChangelog() || now.topic().isEmpty())
                    && !fill.cleared().contains(name)) {
                next = withFormerInputs(ofRows, next, compatibility);
            }
            after.put(name, new Builds(before).noteIn(next, name, fill));
            boolean returnsAsItWas =
                    old != null && old.isOrphaned() && !fill.targets().contains(name);
            if (old != null && returnsAsItWas && existing.contains(now.topic())) {
                missed.conflict(name, old).ifPresent(reason -> report.incompatible(Kind.OUTDATED, name, reason));
            }
            report.used("store " + name, now.hasOwnChangelog() ? existing.contains(now.topic()) : old != null);
            if (returnsAsItWas) {
                report.warning("store " + name + " is used again, "
                        + (missingChangelogs.contains(now.topic())
                                ? "but starts empty because its changelog was deleted"
                                : "and lacks any records that were processed without it"));
            } else if (old == null
                    && !before.isEmpty()
                    && !existing.contains(now.topic())
                    && !fill.targets().contains(name)) {
                report.startsEmpty(name);
            }
        });
        checkPendingWork(Maps.filterValues(before, old -> old.isStore() && !old.isOrphaned()), after, existing, report);
        describeOtherTopics(before, existing, report)
                .forEach((name, now) -> after.put(
                        name,
                        topology.storeRestoredFrom(now.topic(), applicationId)
                                .map(custom -> withFormerInputs(
                                        existing.contains(now.topic()) ? before.get(name) : null,
                                        FormerInputs.withIds(readers.addTo(now, custom.name()), ids),
                                        compatibility))
                                .orElse(now)));
        Map<String, StoreRecord> edits =
                new WaitingEdits(pending, fill).verify(before, stores.keySet(), existing, report);
        edits.forEach((store, record) -> after.put(RowEdits.storeOf(store), record));
        Maps.difference(before, after).entriesOnlyOnLeft().forEach((name, old) -> {
            if (old.isStore()) {
                report.orphaned("store " + name);
            }
            // While its changelog exists, a later store of this name would restore from it.
            if (old.hasOwnChangelog() && existing.contains(old.topic())) {
                after.put(name, missed.orphan(old));
            }
        });
        reportTopics(
                Sets.difference(existing, Set.copyOf(Collections2.transform(edits.values(), StoreRecord::topic))),
                before,
                topic -> fillCheck.mayAbandon(topic, fill),
                report);
        after.putAll(Maps.filterKeys(before, EditMarks.NAME::equals));
        if (InputReaders.areOfEarlierRelease(before)) {
            after.put(EditMarks.NAME, EditMarks.in(before).afterEarlierRelease(clock.nowMs()));
        }
        boolean writesCopies = ShadowTopics.of(config).isPresent() && !image.isLive();
        // A shadow's rows may stem from its earlier versions, or from the original's savepoint.
        PresentValue.addTo(after, writesCopies ? before : Map.of(), topology, layout, applicationId);
        if (writesCopies) {
            new GapCheck(fillCheck, after, missingChangelogs, fill, report)
                    .find(impaired)
                    .addTo(after);
        }
        Deployment described = recorded.withStores(after);
        Deployment next = planned.map(described::withFill).orElse(described);
        boolean listsTopics = ownTopics.isNeeded()
                || !next.stores().isEmpty()
                || !corrections.paths().isEmpty() // an output keeps the rows of a table without a store too
                || recorded.topics().isPresent()
                || writesCopies;
        if (listsTopics) {
            next = new OutputCheck(
                            fillCheck,
                            corrections.paths(),
                            output -> writesCopies ? ShadowTopics.writtenFor(output, config) : output,
                            new OutputDescriptions(topology, config),
                            recorded,
                            next,
                            report)
                    .run();
        }
        if (writesCopies) {
            // A switch needs whole copies, and a rebuild retracts only the keys that the last store has.
            next = next.withOutdatedOutputs(recorded.outdatedOutputs());
        }
        return new Comparison(
                recorded,
                listsTopics ? next.withTopics(written.ignoringPartitioner(mustKeepHash(recorded))) : next,
                report);
    }

    /** Takes a store that keeps its own rows, with the description of those if there is one. */
    private StoreRecord withFormerInputs(
            @Nullable StoreRecord ofRows, StoreRecord now, StoreCompatibility compatibility) {
        long nowMs = clock.nowMs();
        StoreRecord next = ofRows == null ? now : FormerInputs.following(ofRows, now, nowMs);
        if (topology.sources().stream().anyMatch(source -> source.pattern().isPresent())) {
            // Such topics can come and go between two starts.
            return FormerInputs.untraced(next, "topics that a pattern has matched", nowMs);
        }
        if (ofRows != null) {
            boolean isTraced = InputReaders.areNotedIn(ofRows) || !compatibility.mayHaveRows(now);
            return isTraced ? next : FormerInputs.adopted(next, nowMs);
        }
        if (missingChangelogs.contains(now.topic()) || !compatibility.mayHaveRows(now)) {
            return next;
        }
        // An earlier release's partial reset has removed the descriptions, and a savepoint of Kafka Streams has none.
        if (!image.events().lastRewindId().isEmpty()) {
            return FormerInputs.untraced(next, "input from before a reset or restore", nowMs);
        }
        return now.hasOwnChangelog() ? FormerInputs.adopted(next, nowMs) : next;
    }

    private void checkPendingWork(
            Map<String, StoreRecord> used,
            Map<String, StoreRecord> now,
            Set<String> existing,
            DeploymentReport report) {
        used.forEach((name, old) -> {
            if (!accepted.has(Kind.PENDING, name) && old.hasOwnChangelog() && existing.contains(old.topic())) {
                pending.verify(name, used, now, report);
            }
        });
    }

    private Map<String, Uuid> topicIds(InputReaders readers, Set<String> existing) {
        List<String> wanted = Streams.concat(
                        Stream.of(deploymentTopic.name()),
                        stores.values().stream().map(DeclaredStore::topic),
                        readers.uses().rowKeySet().stream())
                .filter(existing::contains)
                .distinct()
                .toList();
        return wanted.isEmpty() ? Map.of() : topics.topicIds(wanted);
    }

    private Map<String, StoreRecord> describeStores(InputReaders readers, Map<String, Uuid> found) {
        Map<String, String> ids = Maps.transformValues(found, Uuid::toString);
        topicId = ids.getOrDefault(deploymentTopic.name(), "");
        Map<String, StoreRecord> records = new TreeMap<>(Maps.transformValues(
                stores, store -> store.toRecord(ids.getOrDefault(store.topic(), ""), topicId)));
        Ancestry.addTo(records, topology.tables());
        new DslMethods(topology).addTo(records);
        Surroundings.addTo(records, topology);
        records.replaceAll((name, store) -> FormerInputs.withIds(readers.addTo(store, name), found));
        return records;
    }

    /** Checks and describes the internal topics that are no described store's changelog, under names that no store can have. */
    private Map<String, StoreRecord> describeOtherTopics(
            Map<String, StoreRecord> before, Set<String> existing, DeploymentReport report) {
        Set<String> inputs = layout.inputPartitions(any -> true).keySet();
        Set<String> ofStores =
                stores.values().stream().map(DeclaredStore::topic).collect(Collectors.toSet());
        Map<String, StoreRecord> records = new TreeMap<>();
        for (TopicSpec spec : layout.internalTopics()) {
            String topic = spec.name();
            if (!ofStores.contains(topic)) {
                String name = StoreRecord.nameOfTopic(applicationId, topic);
                StoreRecord now = StoreRecord.ofTopic(spec, inputs.contains(topic), paths.ofTopic(topic));
                records.put(
                        name,
                        serdes.checkTopic(
                                topic,
                                paths.heldIn(topic),
                                now,
                                before.get(name),
                                existing.contains(topic) && !before.isEmpty(),
                                report));
            }
        }
        return records;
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

    private void reportTopics(
            Set<String> existing,
            Map<String, StoreRecord> before,
            Predicate<String> mayAbandon,
            DeploymentReport report) {
        Set<String> unused = new TreeSet<>(Sets.filter(
                existing,
                name -> name.startsWith(applicationId + "-")
                        && INTERNAL_TOPIC.matcher(name).matches()));
        unused.removeAll(DeploymentTopic.engineTopicsOf(applicationId));
        for (String name : List.copyOf(unused)) {
            if (name.endsWith(Subscription.DEPLOYMENT_TOPIC_SUFFIX)) {
                String otherApplication =
                        name.substring(0, name.length() - Subscription.DEPLOYMENT_TOPIC_SUFFIX.length());
                unused.removeIf(topic -> topic.startsWith(otherApplication + "-"));
            }
        }
        List.of(ownTopics.inputs(), ownTopics.globals(), ownTopics.outputs()).forEach(unused::removeAll);
        for (TopicSpec topic : layout.internalTopics()) {
            unused.remove(topic.name());
            report.used("topic " + topic.name(), existing.contains(topic.name()));
        }
        for (String name : unused) {
            report.orphaned("topic " + name);
            if (!accepted.has(Kind.PENDING, name)) {
                pending.verifyCombining(name, layout, existing, before, report);
                if (wasReadUntilNow(name, existing, before) && pending.hasUnreadRecords(name)) {
                    report.unread(name, mayAbandon.test(name));
                }
            }
            SinkDefinition.readerOf(applicationId, name)
                    .filter(sink -> !accepted.has(Kind.PENDING, sink))
                    .ifPresent(sink -> checkWritten(sink, name, report));
        }
    }

    /**
     * Returns whether the previous deployment read an unused repartition topic. Earlier releases recorded only the inputs of
     * stores, so any other counts if the topology has a new one, which may be its replacement.
     */
    private boolean wasReadUntilNow(String topic, Set<String> existing, Map<String, StoreRecord> before) {
        if (SinkDefinition.readerOf(applicationId, topic).isPresent()) {
            return false; // it has a check of its own
        }
        List<StoreRecord> readers = before.values().stream()
                .filter(store -> store.inputs().containsKey(topic))
                .toList();
        boolean listsAllTopics = before.values().stream()
                .anyMatch(store -> !store.isOrphaned() && store.partitioning().isPresent());
        if (listsAllTopics || !readers.isEmpty()) {
            return !readers.stream().allMatch(StoreRecord::isOrphaned);
        }
        return topic.endsWith("-repartition")
                && !topics.lastCommittedOffsets(applicationId).isEmpty()
                && !existing.containsAll(layout.inputPartitions(any -> true).keySet());
    }

    /** Refuses to abandon results that are committed to a sink's topic. A topic without offsets may be another application's. */
    private void checkWritten(String sink, String topic, DeploymentReport report) {
        Map<TopicPartition, OffsetAndMetadata> committed = pending.committedOffsets(topic);
        long lag = topics.stableOffsets(committed.keySet()).entrySet().stream()
                .mapToLong(end -> end.getValue()
                        - Objects.requireNonNull(committed.get(end.getKey())).offset())
                .sum();
        if (lag > 0) {
            report.unwritten(sink, lag);
        }
    }

    private record Comparison(Deployment before, Deployment after, DeploymentReport report) {
        boolean hasChanges() {
            return !before.equals(after);
        }
    }
}
