package io.streamwright.reset;

import com.google.common.collect.Sets;
import io.streamwright.StreamsConfig;
import io.streamwright.change.command.ApplicationLog;
import io.streamwright.change.command.KnownIds;
import io.streamwright.change.command.ReplayedCopies;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.TransactionalWriter;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.GroupMaxSizeReachedException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resets a stopped application, like {@code kafka-streams-application-reset.sh}: sets its committed input offsets and
 * deletes its internal topics and its state on this machine. Immutable.
 *
 * <p>Output topics are kept. Instances on other machines rebuild their logged stores by themselves. A warning names any store
 * that needs {@code StreamsApp.cleanUp()} there.
 */
public final class ApplicationReset {
    private static final Logger LOG = LoggerFactory.getLogger(ApplicationReset.class);

    private final StreamsConfig settings;
    private final ResetOptions options;

    private ApplicationReset(StreamsConfig settings, ResetOptions options) {
        settings.checkApplicationId();
        this.settings = settings;
        this.options = options;
    }

    /**
     * Returns a reset that deletes all internal topics and keeps all input offsets.
     *
     * @param settings the application's: {@code application.id}, {@code bootstrap.servers}, {@code state.dir} and client settings
     * @throws org.apache.kafka.common.config.ConfigException if a setting is invalid
     */
    public static ApplicationReset of(Map<?, ?> settings) {
        return new ApplicationReset(new StreamsConfig(settings), ResetOptions.DEFAULTS);
    }

    /**
     * Returns a copy that resets the committed offsets of the input {@code topics} to {@code start}. Other inputs keep
     * their offsets.
     */
    public ApplicationReset reading(Set<String> topics, StartingPoint start) {
        return new ApplicationReset(settings, options.reading(Optional.of(Set.copyOf(topics)), start));
    }

    /**
     * Returns a copy that resets the offsets to {@code start} for every input topic that the application has recorded or
     * committed offsets on.
     */
    public ApplicationReset readingAllInputs(StartingPoint start) {
        return new ApplicationReset(settings, options.reading(Optional.empty(), start));
    }

    /**
     * Returns a copy that deletes only these internal topics. The next start takes their stores for new, and checks the others as usual.
     */
    public ApplicationReset deletingOnly(Set<String> topics) {
        return new ApplicationReset(settings, options.deletingOnly(topics));
    }

    /** Returns a copy that may read both the original and the copy of a replayed dead letter, which then counts twice. */
    public ApplicationReset acceptingReplayed() {
        return accepting(ReplayedCopies.COUNTED_TWICE);
    }

    /** Returns a copy that skips all records of some topics, which the application reads and which only it writes. */
    public ApplicationReset withIntermediateTopics(Set<String> topics) {
        return new ApplicationReset(settings, options.withIntermediateTopics(topics));
    }

    /** Returns a copy that accepts what a refusal has said, by the name that it gives for {@code --accept}. */
    public ApplicationReset accepting(String name) {
        return new ApplicationReset(settings, options.accepting(name));
    }

    /**
     * Checks that an application with the configured {@code application.id} exists, to guard against a mistyped id.
     * Without this check, a reset sets the start offsets of an application that has never run.
     *
     * @throws IllegalArgumentException if the application has no offsets and no internal topics; the message lists
     *     known ids
     */
    public void requireKnownApplication() {
        try (ApplicationLog application = open()) {
            KnownIds.require(application, settings.bootstrapServers(), "reset");
        }
    }

    /**
     * Performs a dry run, returning the changes that {@link #run} would make.
     *
     * @throws InvalidConfigurationException if there is no log at the address
     * @throws UnknownTopicOrPartitionException if an input topic does not exist
     * @throws IllegalArgumentException if a topic selected for deletion is not an internal topic of the application,
     *     or results would be wrong afterwards
     * @throws org.apache.kafka.common.errors.AuthorizationException if an ACL is missing
     */
    public ResetPlan plan() {
        try (ApplicationLog application = open()) {
            return plan(application);
        }
    }

    ResetPlan plan(ApplicationLog application) {
        return new Reset(application, settings, options).plan();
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
     *     or results would be wrong afterwards
     * @throws org.apache.kafka.common.errors.AuthorizationException if an ACL is missing
     */
    public ResetPlan run() {
        try (ApplicationLog application = open()) {
            return run(application);
        }
    }

    ResetPlan run(ApplicationLog application) {
        try (GroupMembership membership = application.join("reset");
                TransactionalWriter writer = application.openWriter()) {
            application.awaitTransactions(Sets.intersection(
                    Set.of(DeploymentTopic.nameFor(application.id())),
                    application.log().topics().names()));
            var reset = new Reset(application, settings, options);
            reset.plan().lines().forEach(line -> LOG.info("reset of application {}: {}", application.id(), line));
            reset.plan().keptLines().forEach(line -> LOG.warn("reset of application {}: {}", application.id(), line));
            reset.run(writer, membership);
            return reset.plan();
        } catch (ApiException failure) {
            throw ApplicationLog.explainIfFenced(
                    failure,
                    "the reset of application " + application.id()
                            + " has stopped, because another command has begun. It may have deleted state without moving the"
                            + " offsets. Run the reset again before you start the application");
        }
    }

    private ApplicationLog open() {
        ApplicationLog.requireLog(settings, "reset");
        return ApplicationLog.open(settings, LogProviders::open);
    }
}
