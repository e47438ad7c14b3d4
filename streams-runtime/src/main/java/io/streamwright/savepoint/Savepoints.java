package io.streamwright.savepoint;

import io.streamwright.StreamsConfig;
import io.streamwright.log.GroupMembership;
import io.streamwright.log.LogProvider;
import io.streamwright.log.Logs;
import io.streamwright.reset.stopped.StoppedApplication;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and restores the savepoints of one application, which must be stopped. Immutable.
 *
 * <p>Both throw a {@link org.apache.kafka.common.errors.GroupMaxSizeReachedException} while an instance runs, and can be repeated
 * after any failure.
 */
public final class Savepoints {
    private static final Logger LOG = LoggerFactory.getLogger(Savepoints.class);

    private final StreamsConfig settings;
    private final Optional<LogProvider> provider;
    private final Consumer<String> progress;

    private Savepoints(StreamsConfig settings, Optional<LogProvider> provider, Consumer<String> progress) {
        settings.checkApplicationId();
        this.settings = settings;
        this.provider = provider;
        this.progress = progress;
    }

    /**
     * Selects an application.
     *
     * @param settings the application's: {@code application.id}, {@code bootstrap.servers}, {@code replication.factor} and client settings
     */
    public static Savepoints of(Map<?, ?> settings) {
        return new Savepoints(new StreamsConfig(settings), Optional.empty(), LOG::info);
    }

    /** Like {@link #of(Map)}, for an application that was given its log provider. */
    public static Savepoints of(Map<?, ?> settings, LogProvider provider) {
        return new Savepoints(new StreamsConfig(settings), Optional.of(provider), LOG::info);
    }

    /** Returns a copy that reports its progress in lines of text, instead of logging it. */
    public Savepoints withProgress(Consumer<String> listener) {
        return new Savepoints(settings, provider, listener);
    }

    /**
     * Writes the application's stores, offsets, event time and unread internal records to a new directory. It changes no topic.
     *
     * @throws IllegalArgumentException if no such application has run
     * @throws SavepointException if the directory has files, or cannot be written
     */
    @SuppressWarnings("try") // the membership keeps instances from starting
    public Savepoint create(Path directory) {
        if (provider.isEmpty()) {
            StoppedApplication.requireLog(settings, "saved");
        }
        try (var draft = new DraftDirectory(directory);
                StoppedApplication application = open(settings.bootstrapServers())) {
            application.requireKnown(settings.bootstrapServers(), "saved");
            try (GroupMembership membership = application.join("saved")) {
                Manifest manifest = new Capture(application, draft, progress).run();
                return new Savepoint(draft.commit(manifest), manifest);
            }
        }
    }

    /**
     * Gives the application the state of a savepoint, which may be of another application id or log. A missing embedded log is
     * created. If the restore is interrupted, the application refuses to start until it has been repeated.
     *
     * @return the changes, in lines of text
     * @throws SavepointException if the savepoint does not fit the log or the options; nothing was changed
     */
    public List<String> restore(Savepoint savepoint, RestoreOptions options) {
        String address = settings.bootstrapServers();
        boolean isMissing = provider.isEmpty() && !Logs.mayExist(address);
        if (isMissing || options.isDryRun) {
            // An empty log stands in for a missing one, so that a refusal leaves no directory behind.
            try (StoppedApplication target = open(isMissing ? "memory:instead of " + address : address)) {
                var plan = new RestorePlan(savepoint.manifest, target, options);
                if (options.isDryRun) {
                    return List.copyOf(plan.lines);
                }
            }
        }
        try (StoppedApplication target = open(address);
                GroupMembership membership = target.join("restored")) {
            var plan = new RestorePlan(savepoint.manifest, target, options);
            new Restore(savepoint.directory(), savepoint.manifest, plan, target, settings, progress).run(membership);
            return List.copyOf(plan.lines);
        }
    }

    private StoppedApplication open(String address) {
        return StoppedApplication.open(
                settings,
                (configured, clients) ->
                        provider.isPresent() ? provider.get().open(address, clients) : Logs.open(address, clients));
    }
}
