package io.streamwright.mend;

import com.google.common.collect.Sets;
import io.streamwright.StreamsConfig;
import io.streamwright.change.command.ApplicationLog;
import io.streamwright.change.command.CommandTime;
import io.streamwright.control.OutputTopic;
import io.streamwright.log.client.LogProvider;
import io.streamwright.log.client.LogProviders;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the output topic of a table equal to that table, whatever has made them differ. The application keeps running, and no table changes.
 *
 * <p>The tasks send each row again. Every other key of the topic then gets a tombstone, which is a real null even behind a {@code
 * mapValues}. If there were any, the tasks send the rows once more, since a deleted key may be a former spelling of a valid one, or lie in its
 * former partition. A windowed table sends the windows that it still has, and its output keeps all others.
 *
 * <p>Immutable. A mend can be repeated after any failure.
 */
public final class OutputMend {
    /** The name that accepts the deletion of the keys of other producers. */
    public static final String OTHER_PRODUCERS = "other-producers";

    private static final Logger LOG = LoggerFactory.getLogger(OutputMend.class);

    private final StreamsConfig settings;
    private final Optional<LogProvider> provider;
    private final Consumer<String> progress;
    private final Set<String> accepted;

    private OutputMend(
            StreamsConfig settings, Optional<LogProvider> provider, Consumer<String> progress, Set<String> accepted) {
        settings.checkApplicationId();
        this.settings = settings;
        this.provider = provider;
        this.progress = progress;
        this.accepted = Set.copyOf(accepted);
    }

    /**
     * Selects an application.
     *
     * @param settings the application's: {@code application.id}, {@code bootstrap.servers} and client settings
     */
    public static OutputMend of(Map<?, ?> settings) {
        return new OutputMend(new StreamsConfig(settings), Optional.empty(), LOG::info, Set.of());
    }

    /** Like {@link #of(Map)}, for a test that injects faults with a {@code FaultyLog}. */
    public static OutputMend of(Map<?, ?> settings, LogProvider provider) {
        return new OutputMend(new StreamsConfig(settings), Optional.of(provider), LOG::info, Set.of());
    }

    /** Returns a copy that reports its progress in lines of text, instead of logging it. */
    public OutputMend withProgress(Consumer<String> listener) {
        return new OutputMend(settings, provider, listener, accepted);
    }

    /** Returns a copy that accepts what a refusal has said, by the name that it gives for {@code --accept}. */
    public OutputMend accepting(String name) {
        return new OutputMend(settings, provider, progress, Sets.union(accepted, Set.of(name)));
    }

    /**
     * Makes the checks of {@link #mend} without changing anything, and returns its steps as lines of text. It needs no answer to its question.
     *
     * @throws IllegalArgumentException if the output cannot be mended
     * @throws org.apache.kafka.common.errors.AuthorizationException if an ACL is missing
     */
    public List<String> plan(String output) {
        try (ApplicationLog application = open()) {
            OutputTopic topic =
                    new MendCheck(application, settings, Set.of(OTHER_PRODUCERS), CommandTime.SYSTEM).of(output);
            String send = "let the tasks send each row of the table to " + output + " again, once they have caught up";
            return topic.hasWindows()
                    ? List.of(send, "keep the windows that the table no longer has")
                    : List.of(
                            send,
                            "delete all other keys of " + output
                                    + ", also those of other producers. That needs --accept " + OTHER_PRODUCERS,
                            "let the tasks send the rows once more if any key was deleted");
        }
    }

    /**
     * Mends an output, and returns when it equals its table.
     *
     * @param timeout how long a step may make no progress
     * @throws IllegalArgumentException if the output cannot be mended, or {@link #OTHER_PRODUCERS} is not accepted; nothing was changed
     * @throws org.apache.kafka.common.errors.AuthorizationException if an ACL is missing
     * @throws MendException if the mend was given up
     */
    public MendResult mend(String output, Duration timeout) {
        return mend(output, timeout, CommandTime.SYSTEM);
    }

    MendResult mend(String output, Duration timeout, CommandTime time) {
        if (timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException("the timeout of a mend must be positive: " + timeout);
        }
        try (ApplicationLog application = open()) {
            OutputTopic topic = new MendCheck(application, settings, accepted, time).of(output);
            var steps = new MendSteps(application, output, time, TimeUnit.MILLISECONDS.convert(timeout), progress);
            return new MendRun(application, output, steps, progress).run(topic.hasWindows());
        }
    }

    private ApplicationLog open() {
        if (provider.isEmpty()) {
            ApplicationLog.requireLog(settings, "mended");
        }
        return ApplicationLog.openEvenIfRunning(settings, provider.orElseGet(LogProviders::installed));
    }
}
