package io.streamwright.reset;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.StreamsConfig;
import io.streamwright.log.GroupMembership;
import io.streamwright.log.LogClient;
import io.streamwright.log.LogTopics;
import io.streamwright.log.Logs;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TransactionalWriter;
import io.streamwright.reset.stopped.Offsets;
import io.streamwright.reset.stopped.OwnTopics;
import io.streamwright.reset.stopped.ReplayLedger;
import io.streamwright.reset.stopped.Rewind;
import io.streamwright.reset.stopped.StoppedApplication;
import io.streamwright.runtime.deployment.DeploymentTopic;
import io.streamwright.runtime.disk.StateDirectory;
import io.streamwright.topology.SinkDefinition;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.GroupMaxSizeReachedException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resets a stopped application, like {@code kafka-streams-application-reset.sh}: sets its committed input offsets and
 * deletes its internal topics and its state on this machine. Immutable.
 *
 * <p>Output topics are kept. On other machines, call {@code StreamsApp.cleanUp()} or delete the state directory before
 * the next start.
 */
public final class ApplicationReset {
    private static final Logger LOG = LoggerFactory.getLogger(ApplicationReset.class);
    private static final String CHANGELOG_SUFFIX = "-changelog";

    private final StreamsConfig settings;

    /**
     * The input topics whose offsets are reset. An empty {@code Optional} selects all input topics for which the
     * application has committed offsets.
     */
    private final Optional<Set<String>> inputTopics;

    private final StartingPoint from;
    private final Optional<Set<String>> internalTopics;
    private final boolean acceptsReplayed;

    private ApplicationReset(
            StreamsConfig settings,
            Optional<Set<String>> inputTopics,
            StartingPoint from,
            Optional<Set<String>> internalTopics,
            boolean acceptsReplayed) {
        settings.checkApplicationId();
        this.settings = settings;
        this.inputTopics = inputTopics.map(Set::copyOf);
        this.from = from;
        this.acceptsReplayed = acceptsReplayed;
        this.internalTopics = internalTopics.map(Set::copyOf);
    }

    /**
     * Returns a reset that deletes all internal topics and keeps all input offsets.
     *
     * @param settings the application's: {@code application.id}, {@code bootstrap.servers}, {@code state.dir} and client settings
     * @throws org.apache.kafka.common.config.ConfigException if a setting is invalid
     */
    public static ApplicationReset of(Map<?, ?> settings) {
        return new ApplicationReset(
                new StreamsConfig(settings), Optional.of(Set.of()), StartingPoint.earliest(), Optional.empty(), false);
    }

    /**
     * Returns a copy that resets the committed offsets of the input {@code topics} to {@code start}. Other inputs keep
     * their offsets.
     */
    public ApplicationReset reading(Set<String> topics, StartingPoint start) {
        return new ApplicationReset(settings, Optional.of(topics), start, internalTopics, acceptsReplayed);
    }

    /**
     * Returns a copy that resets the offsets to {@code start} for every input topic on which the application has
     * committed offsets.
     */
    public ApplicationReset readingAllInputs(StartingPoint start) {
        return new ApplicationReset(settings, Optional.empty(), start, internalTopics, acceptsReplayed);
    }

    /**
     * Returns a copy that deletes only these internal topics, and the topic that records the application's deployed
     * stores.
     */
    public ApplicationReset deletingOnly(Set<String> topics) {
        return new ApplicationReset(settings, inputTopics, from, Optional.of(topics), acceptsReplayed);
    }

    /** Returns a copy that may read both the original and the copy of a replayed dead letter, which then counts twice. */
    public ApplicationReset acceptingReplayed() {
        return new ApplicationReset(settings, inputTopics, from, internalTopics, true);
    }

    /**
     * Checks that an application with the configured {@code application.id} exists, to guard against a mistyped id.
     * Without this check, a reset sets the start offsets of an application that has never run.
     *
     * @throws IllegalArgumentException if the application has no offsets and no internal topics; the message lists
     *     known ids
     */
    public void requireKnownApplication() {
        try (StoppedApplication application = open()) {
            application.requireKnown(settings.bootstrapServers(), "reset");
        }
    }

    /**
     * Performs a dry run, returning the changes that {@link #run} would make.
     *
     * @throws InvalidConfigurationException if there is no log at the address
     * @throws UnknownTopicOrPartitionException if an input topic does not exist
     * @throws IllegalArgumentException if a topic selected for deletion is not an internal topic of the application,
     *     or replayed dead letters would count twice
     */
    public ResetPlan plan() {
        try (StoppedApplication application = open()) {
            ResetPlan plan = plan(application);
            checkReplayed(application, Rewind.ofInputs(application, plan.offsets()));
            return plan;
        }
    }

    /**
     * Resets the application. If it throws one of the exceptions listed here, nothing was changed. After any other
     * failure the reset may be incomplete, and must be repeated before the application starts.
     *
     * @return the changes made
     * @throws GroupMaxSizeReachedException if an instance is running, or recently stopped without leaving the group
     * @throws InvalidConfigurationException if there is no log at the address
     * @throws UnknownTopicOrPartitionException if an input topic does not exist
     * @throws IllegalArgumentException if a topic selected for deletion is not an internal topic of the application,
     *     or replayed dead letters would count twice
     */
    public ResetPlan run() {
        try (StoppedApplication application = open()) {
            return run(application);
        }
    }

    ResetPlan run(StoppedApplication application) {
        try (GroupMembership membership = application.join("reset");
                TransactionalWriter writer = application.openWriter()) {
            LogClient log = application.log();
            if (!log.topics().canDelete()) { // a topic can be emptied only up to its first open transaction
                application.awaitTransactions(plan(application).emptiedTopics());
            }
            ResetPlan plan = plan(application);
            Rewind rewind = Rewind.ofInputs(application, plan.offsets());
            checkReplayed(application, rewind);
            boolean hasLedger = ReplayLedger.create(application, settings);
            if (hasLedger) { // fails if a replay has begun since the check, and keeps later ones out
                writer.begin();
                ReplayLedger.appendResetting(writer, application);
                StoppedApplication.commit(writer);
            }
            plan.lines().forEach(line -> LOG.info("reset of application {}: {}", applicationId(), line));
            plan.keptLines().forEach(line -> LOG.warn("reset of application {}: {}", applicationId(), line));
            plan.state().ifPresent(directory -> new StateDirectory(directory).delete());
            // The deployment record goes last: it keeps the application from starting after an interrupted reset.
            plan.deletedTopics().stream()
                    .sorted(Comparator.comparing(deploymentTopic()::equals))
                    .forEach(log.topics()::delete);
            Map<TopicPartition, Long> emptied =
                    log.topics().stableOffsets(partitions(log.topics(), plan.emptiedTopics()));
            log.topics().deleteRecordsBefore(emptied);
            Map<TopicPartition, Long> offsets = new HashMap<>(plan.offsets());
            if (internalTopics.isEmpty()) {
                // Committing an offset again drops the event time in its metadata, which belongs to the deleted state.
                Set<String> existing = log.topics().names();
                offsets.putAll(Maps.filterKeys(plan.keptOffsets(), kept -> existing.contains(kept.topic())));
            }
            emptied.forEach((partition, end) -> {
                if (!partition.topic().endsWith(CHANGELOG_SUFFIX)) {
                    offsets.put(partition, end);
                }
            });
            // Last, so that repeating a failed reset shifts offsets only once.
            writer.begin();
            if (hasLedger) {
                ReplayLedger.appendRewind(writer, application, rewind);
            }
            if (!offsets.isEmpty()) {
                writer.addOffsets(Map.copyOf(Maps.transformValues(offsets, OffsetAndMetadata::new)), membership);
            }
            StoppedApplication.commit(writer);
            return plan;
        } catch (ApiException fenced) {
            if (!StoppedApplication.isFencing(fenced)) {
                throw fenced;
            }
            var explained = new ProducerFencedException("the reset of application " + applicationId()
                    + " has stopped, because another command has begun. It may have deleted state without moving the"
                    + " offsets. Run the reset again before you start the application");
            explained.initCause(fenced);
            throw explained;
        }
    }

    private String deploymentTopic() {
        return DeploymentTopic.nameFor(applicationId());
    }

    private StoppedApplication open() {
        StoppedApplication.requireLog(settings, "reset");
        return StoppedApplication.open(settings, Logs::open);
    }

    private String applicationId() {
        return settings.getString(StreamsConfig.APPLICATION_ID_CONFIG);
    }

    private ResetPlan plan(StoppedApplication application) {
        LogClient log = application.log();
        Map<TopicPartition, Long> committed = new HashMap<>();
        log.topics()
                .lastCommittedOffsets(applicationId())
                .forEach((partition, offset) -> committed.put(partition, offset.offset()));
        Set<String> consumed =
                committed.keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet());
        OwnTopics own = application.ownTopics(inputTopics.orElse(Set.of()));
        SortedSet<String> internal = selected(own);
        Set<TopicPartition> input =
                partitions(log.topics(), inputTopics.orElse(Sets.difference(consumed, own.names())));
        Path state = settings.stateDirectory().resolve(applicationId());
        boolean canDelete = log.topics().canDelete();
        return new ResetPlan(
                applicationId(),
                input.isEmpty() ? Map.of() : new Offsets(log, applicationId()).of(from, input),
                canDelete ? internal : new TreeSet<>(),
                canDelete ? new TreeSet<>() : internal,
                Files.isDirectory(state) ? Optional.of(state) : Optional.empty(),
                Maps.filterKeys(
                        committed,
                        partition -> !input.contains(partition) && !own.names().contains(partition.topic())),
                notes(own, internal, state));
    }

    private SortedSet<String> selected(OwnTopics own) {
        Set<String> named = internalTopics.orElse(Sets.difference(own.names(), own.unrecorded()));
        Set<String> foreign = new TreeSet<>(Sets.difference(named, own.names()));
        if (!foreign.isEmpty()) {
            throw new IllegalArgumentException("topics " + foreign + " are not internal topics of application "
                    + applicationId() + ", which are " + own.names());
        }
        return Sets.filter(own.names(), topic -> named.contains(topic) || topic.equals(deploymentTopic()));
    }

    private List<String> notes(OwnTopics own, Set<String> selected, Path state) {
        List<String> notes = new ArrayList<>();
        Sets.difference(own.names(), selected)
                .forEach(topic -> notes.add(
                        own.unrecorded().contains(topic)
                                ? "topic " + topic
                                        + " stays: no recorded store uses it. If it is an old changelog, name it with --internal-topics"
                                : "internal topic " + topic + " stays: it was not selected"));
        own.ofOthers()
                .forEach((topic, owner) ->
                        notes.add("topic " + topic + " stays: it is attributed to application " + owner));
        selected.stream()
                .flatMap(topic -> SinkDefinition.readerOf(applicationId(), topic).stream())
                .forEach(sink -> notes.add("what sink " + sink + " has written stays, and the next start is refused so"
                        + " that nothing is applied twice. Remove it, then start once with "
                        + StreamsConfig.DEPLOYMENT_ACCEPTED_CHANGES_CONFIG + "=" + sink));
        new StateDirectory(state)
                .foreignEntries()
                .forEach(entry -> notes.add(entry + " stays: the application did not create it"));
        if (!Files.isDirectory(state)) {
            notes.add("no local state was found in " + state + ": state in another state.dir stays");
        }
        return notes;
    }

    private static Set<TopicPartition> partitions(LogTopics topics, Set<String> names) {
        Set<TopicPartition> partitions = new HashSet<>();
        Set<String> missing = new TreeSet<>();
        for (String name : names) {
            Optional<TopicSpec> topic = topics.describe(name);
            if (topic.isEmpty()) {
                missing.add(name);
            }
            topic.ifPresent(spec -> IntStream.range(0, spec.partitions())
                    .forEach(partition -> partitions.add(new TopicPartition(name, partition))));
        }
        if (!missing.isEmpty()) {
            throw new UnknownTopicOrPartitionException("input topics " + missing + " do not exist; check the names");
        }
        return partitions;
    }

    private void checkReplayed(StoppedApplication application, Rewind rewind) {
        if (!acceptsReplayed) {
            new ReplayLedger(application.log(), applicationId())
                    .refusalOf(rewind, Optional.empty())
                    .or(() -> ReplayLedger.refusalByOthers(application, rewind))
                    .ifPresent(refusal -> {
                        throw new IllegalArgumentException(refusal);
                    });
        }
    }
}
