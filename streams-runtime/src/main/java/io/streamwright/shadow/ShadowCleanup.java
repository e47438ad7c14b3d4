package io.streamwright.shadow;

import io.streamwright.StreamsConfig;
import io.streamwright.change.command.ApplicationLog;
import io.streamwright.log.client.LogProvider;
import io.streamwright.log.client.LogProviders;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes what a switch, or a shadow that was given up, has left in the log. That depends on the role of the selected application:
 *
 * <ul>
 *   <li>After it has taken over: its copies, and the internal topics, copies and group of its retired original. It may run.
 *   <li>If it is retired: its own internal topics, copies and group, and those of its retired predecessors.
 *   <li>If it is a shadow: all of its topics, and its group.
 * </ul>
 *
 * <p>Inputs, real outputs, the record of a retirement, and the dead letters that wait after a switch are kept.
 *
 * <p>Immutable. It can be repeated after any failure.
 */
public final class ShadowCleanup {
    private static final Logger LOG = LoggerFactory.getLogger(ShadowCleanup.class);

    private final StreamsConfig settings;
    private final StreamsConfig ofOriginal;
    private final Optional<LogProvider> provider;
    private final Set<String> accepted;
    private final Consumer<String> progress;

    private ShadowCleanup(
            StreamsConfig settings,
            StreamsConfig ofOriginal,
            Optional<LogProvider> provider,
            Set<String> accepted,
            Consumer<String> progress) {
        settings.checkApplicationId();
        this.settings = settings;
        this.ofOriginal = ofOriginal;
        this.provider = provider;
        this.accepted = Set.copyOf(accepted);
        this.progress = progress;
    }

    private ShadowCleanup(StreamsConfig settings, Optional<LogProvider> provider) {
        this(settings, settings, provider, Set.of(), LOG::info);
    }

    /**
     * Selects an application.
     *
     * @param settings its {@code application.id}, {@code bootstrap.servers} and client settings
     */
    public static ShadowCleanup of(Map<?, ?> settings) {
        return new ShadowCleanup(new StreamsConfig(settings), Optional.empty());
    }

    /** Like {@link #of(Map)}, for a test that injects faults with a {@code FaultyLog}. */
    public static ShadowCleanup of(Map<?, ?> settings, LogProvider provider) {
        return new ShadowCleanup(new StreamsConfig(settings), Optional.of(provider));
    }

    /** Returns a copy that reaches the original with its own client settings, because the successor's user lacks its ACLs. */
    public ShadowCleanup withOriginalSettings(Map<?, ?> original) {
        return new ShadowCleanup(settings, new StreamsConfig(original), provider, accepted, progress);
    }

    /** Returns a copy that accepts what a refusal says, by the names that it gives. */
    public ShadowCleanup accepting(Set<String> answers) {
        return new ShadowCleanup(settings, ofOriginal, provider, answers, progress);
    }

    /** Returns a copy that reports its progress in lines of text, instead of logging it. */
    public ShadowCleanup withProgress(Consumer<String> listener) {
        return new ShadowCleanup(settings, ofOriginal, provider, accepted, listener);
    }

    /** Makes the checks of {@link #run} and returns its lines, but changes nothing. */
    public List<String> plan() {
        return use(Leftovers::describe);
    }

    /**
     * Clears up. If it throws one of the exceptions listed here, nothing was changed.
     *
     * @return what was deleted and what stays, in lines of text
     * @throws IllegalArgumentException if the retired application or the shadow runs, if the switch is unfinished, or if the application
     *     has no part in a switch
     * @throws org.apache.kafka.common.errors.AuthorizationException if an ACL is known to be missing
     */
    public List<String> run() {
        return use(leftovers -> leftovers.delete(progress));
    }

    private List<String> use(Function<Leftovers, List<String>> action) {
        if (provider.isEmpty()) {
            ApplicationLog.requireLog(settings, "cleared up");
        }
        LogProvider logs = provider.orElseGet(LogProviders::installed);
        try (ApplicationLog selected = ApplicationLog.openEvenIfRunning(settings, logs);
                ApplicationLog other = ApplicationLog.openEvenIfRunning(ofOriginal, logs)) {
            var check = new CleanupCheck(
                    new CleanupCheck.User(settings, logs, selected.log()),
                    new CleanupCheck.User(ofOriginal, logs, other.log()),
                    accepted);
            List<String> lines = new ArrayList<>();
            check.leftoversOf(selected.id()).forEach(leftovers -> lines.addAll(action.apply(leftovers)));
            return lines;
        }
    }
}
