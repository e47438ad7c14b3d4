package io.streamwright.change.command;

import com.google.common.collect.Maps;
import io.streamwright.control.Entry;
import io.streamwright.control.Requests;
import io.streamwright.control.topic.DeploymentImage;
import io.streamwright.log.client.TransactionalWriter;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.GroupMaxSizeReachedException;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/** A command's link to the instances of an application. Confined to one thread. */
public final class RunningInstances implements AutoCloseable {
    /** A command that is killed in a transaction hides the later entries of the deployment topic for this long. */
    private static final Duration TRANSACTION_TIMEOUT = Duration.ofSeconds(10);

    private static final long MAX_REBALANCE_MS = 90_000;
    private static final long POLL_MS = 200;
    private static final int MAX_NAMES = 5;

    private final ApplicationLog application;
    private final CommandTime time;
    private final Map<String, String> topicSettings;

    private @Nullable TransactionalWriter writer;
    private boolean isConverted;

    /**
     * Creates a link that has sent nothing.
     *
     * @param topicSettings those for a missing deployment topic
     */
    public RunningInstances(ApplicationLog application, CommandTime time, Map<String, String> topicSettings) {
        this.application = application;
        this.time = time;
        this.topicSettings = topicSettings;
    }

    /** Refuses a group whose members cannot be asked. Kafka Streams may also write outside transactions, and so have no cut. */
    public void requireOwn(String participle) {
        long deadlineMs = time.monotonicMs() + MAX_REBALANCE_MS;
        while (true) {
            try {
                if (application.log().topics().hasForeignMembers(application.id())) {
                    throw new GroupMaxSizeReachedException(
                            "application " + application.id() + " cannot be " + participle
                                    + " while it runs on Kafka Streams, or another command holds its group: "
                                    + name(_ -> true)
                                    + ". Stop that first; after a crash, wait for the session timeout");
                }
                return;
            } catch (RebalanceInProgressException unknown) {
                if (time.monotonicMs() >= deadlineMs) {
                    throw new TimeoutException(
                            "application " + application.id() + " was not " + participle
                                    + ", because its rebalance does not end. Check " + name(_ -> true),
                            unknown);
                }
                time.sleepMs(POLL_MS);
            }
        }
    }

    /** Returns the writer of all commands. The first call fences any other command, and converts the record if need be. */
    public TransactionalWriter writer() {
        if (writer == null) {
            application.deploymentTopic().createIfMissing(topicSettings);
            writer = application.openWriter(TRANSACTION_TIMEOUT);
        }
        if (!isConverted) {
            TransactionalWriter open = writer;
            DeploymentImage image = application.deploymentTopic().readIfAllowed();
            List<Entry> conversion = image.conversion();
            if (!conversion.isEmpty()) {
                application.converting(image, () -> {
                    open.begin();
                    application.deploymentTopic().append(open, conversion);
                    ApplicationLog.commit(open);
                });
            }
            isConverted = true;
        }
        return writer;
    }

    public void ask(Requests.Stage stage) {
        commit(List.of(new Entry.Pause(stage, time.clock().nowMs())));
    }

    /** Writes entries in one transaction. */
    public void commit(List<Entry> entries) {
        commit(open -> application.deploymentTopic().append(open, entries));
    }

    /** Writes a request in one transaction. */
    public void commit(Consumer<TransactionalWriter> request) {
        try {
            writer().begin();
            request.accept(writer());
            ApplicationLog.commit(writer());
        } catch (ApiException failure) {
            throw ApplicationLog.explainIfFenced(
                    failure,
                    "another command for application " + application.id()
                            + " has begun, or a transaction has timed out. Run this command again");
        }
    }

    /** Names the instances whose partitions meet a condition, or else all. */
    public String name(Predicate<Set<TopicPartition>> isMeant) {
        Map<String, Set<TopicPartition>> members = application.log().topics().groupMembers(application.id());
        Set<String> meant = Set.copyOf(Maps.filterValues(members, isMeant::test).keySet());
        if (meant.isEmpty() && members.size() != 1) {
            return members.isEmpty() ? "its instance" : "one of the instances " + list(members.keySet());
        }
        return (meant.size() > 1 ? "instances " : "instance ") + list(meant.isEmpty() ? members.keySet() : meant);
    }

    /** Lists the first few of some things for a message. */
    public static String list(Collection<?> all) {
        return all.stream().map(String::valueOf).sorted().limit(MAX_NAMES).collect(Collectors.joining(", "))
                + (all.size() > MAX_NAMES ? " and " + (all.size() - MAX_NAMES) + " more" : "");
    }

    @Override
    public void close() {
        if (writer != null) {
            writer.close();
        }
    }
}
