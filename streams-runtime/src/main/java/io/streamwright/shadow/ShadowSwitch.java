package io.streamwright.shadow;

import com.google.common.base.Preconditions;
import io.streamwright.StreamsConfig;
import io.streamwright.change.command.ApplicationLog;
import io.streamwright.change.command.CommandTime;
import io.streamwright.change.shadow.ShadowRecord;
import io.streamwright.log.client.LogProvider;
import io.streamwright.log.client.LogProviders;
import io.streamwright.topology.ShadowTopics;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retires an application and makes its shadow live, while both run. Each input record has its results from exactly one of them. Where the switch
 * cannot show that, it is refused until the risk is {@linkplain #accepting accepted}.
 *
 * <p>Immutable. If a switch is interrupted, both may stand still until it is repeated or cancelled.
 */
public final class ShadowSwitch {
    private static final Logger LOG = LoggerFactory.getLogger(ShadowSwitch.class);

    private final StreamsConfig settings;
    private final Optional<StreamsConfig> ofOriginal;
    private final Optional<LogProvider> provider;
    private final SwitchOptions options;

    private ShadowSwitch(
            StreamsConfig settings,
            Optional<StreamsConfig> ofOriginal,
            Optional<LogProvider> provider,
            SwitchOptions options) {
        settings.checkApplicationId();
        this.settings = settings;
        this.ofOriginal = ofOriginal;
        this.provider = provider;
        this.options = options;
    }

    private ShadowSwitch(Map<?, ?> settings, Optional<LogProvider> provider) {
        this(new StreamsConfig(settings), Optional.empty(), provider, new SwitchOptions(Set.of(), Set.of(), LOG::info));
    }

    /**
     * Selects a shadow.
     *
     * @param settings the shadow's: {@code application.id}, {@code bootstrap.servers} and client settings
     */
    public static ShadowSwitch of(Map<?, ?> settings) {
        return new ShadowSwitch(settings, Optional.empty());
    }

    /** Like {@link #of(Map)}, for a test that injects faults with a {@code FaultyLog}. */
    public static ShadowSwitch of(Map<?, ?> settings, LogProvider provider) {
        return new ShadowSwitch(settings, Optional.of(provider));
    }

    /** Returns a copy that reaches the original with its own client settings, because the shadow's user lacks its ACLs. */
    public ShadowSwitch withOriginalSettings(Map<?, ?> original) {
        return new ShadowSwitch(settings, Optional.of(new StreamsConfig(original)), provider, options);
    }

    /**
     * Returns a copy that first gives each key of these outputs the shadow's last value, or a tombstone. They must be tables that only the
     * original writes.
     */
    public ShadowSwitch correcting(Set<String> tables) {
        return with(new SwitchOptions(tables, options.accepted(), options.progress()));
    }

    /** Returns a copy that accepts what a refusal says, by the names that it gives. */
    public ShadowSwitch accepting(Set<String> answers) {
        return with(new SwitchOptions(options.tables(), answers, options.progress()));
    }

    /** Returns a copy that reports its progress in lines of text, instead of logging it. */
    public ShadowSwitch withProgress(Consumer<String> listener) {
        return with(new SwitchOptions(options.tables(), options.accepted(), listener));
    }

    private ShadowSwitch with(SwitchOptions changed) {
        return new ShadowSwitch(settings, ofOriginal, provider, changed);
    }

    /**
     * Makes the checks that need no drain, and describes the switch in lines of text. It changes nothing.
     *
     * @throws SwitchException if the switch would be refused
     */
    public List<String> plan() {
        return use(Duration.ofMinutes(1), CommandTime.SYSTEM, SwitchRun::plan);
    }

    /**
     * Makes the switch, or finishes an interrupted one.
     *
     * @param timeout for each wait, such as that for the shadow to catch up
     * @return false if the shadow had taken over before
     * @throws IllegalArgumentException if the application has never run as a shadow
     * @throws SwitchException if the switch was refused, given up or left unfinished
     */
    public boolean run(Duration timeout) {
        return run(timeout, CommandTime.SYSTEM);
    }

    boolean run(Duration timeout, CommandTime time) {
        Preconditions.checkArgument(
                timeout.compareTo(Duration.ZERO) > 0, "the timeout of a switch must be positive: %s", timeout);
        return use(timeout, time, SwitchRun::run);
    }

    /**
     * Gives up an interrupted switch, and lets both applications go on as before.
     *
     * @return false if there was none
     * @throws SwitchException if the original is retired, so that the switch can only be finished
     */
    public boolean cancel() {
        return cancel(CommandTime.SYSTEM);
    }

    boolean cancel(CommandTime time) {
        return use(Duration.ofMinutes(1), time, SwitchRun::cancel);
    }

    private <T> T use(Duration timeout, CommandTime time, Function<SwitchRun, T> action) {
        long timeoutMs = TimeUnit.MILLISECONDS.convert(timeout);
        try (ApplicationLog application = open(settings);
                ApplicationLog other = ofOriginal.map(this::open).orElse(null)) {
            application.checkRole();
            ShadowRecord record = ShadowRecord.require(application.log(), new ShadowTopics(application.id()));
            var followed = new ApplicationLog(record.original(), (other == null ? application : other).log());
            try (var shadow = new Party(application, settings, logs(), time, timeoutMs, options.progress());
                    var original = new Party(
                            followed, ofOriginal.orElse(settings), logs(), time, timeoutMs, options.progress())) {
                return action.apply(new SwitchRun(original, shadow, record, options, time));
            }
        }
    }

    private ApplicationLog open(StreamsConfig config) {
        if (provider.isEmpty()) {
            ApplicationLog.requireLog(config, "switched");
        }
        return ApplicationLog.openEvenIfRunning(config, logs());
    }

    private LogProvider logs() {
        return provider.orElseGet(LogProviders::installed);
    }
}
