package io.streamwright.drain;

import io.streamwright.StreamsConfig;
import io.streamwright.change.command.ApplicationLog;
import io.streamwright.change.command.CommandTime;
import io.streamwright.change.command.DrainRun;
import io.streamwright.change.command.KnownIds;
import io.streamwright.change.command.RunningInstances;
import io.streamwright.control.Entry;
import io.streamwright.control.topic.DeploymentImage;
import io.streamwright.log.client.LogProvider;
import io.streamwright.log.client.LogProviders;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes an application stop reading its inputs, so that its internal topics and pending calls run empty while the producers keep
 * writing. It stays so across restarts until it is resumed, and still answers queries.
 *
 * <p>Immutable. Its methods can be repeated after any failure.
 */
public final class ApplicationDrain {
    private static final Logger LOG = LoggerFactory.getLogger(ApplicationDrain.class);

    private final StreamsConfig settings;
    private final Optional<LogProvider> provider;
    private final Consumer<String> progress;

    private ApplicationDrain(StreamsConfig settings, Optional<LogProvider> provider, Consumer<String> progress) {
        settings.checkApplicationId();
        this.settings = settings;
        this.provider = provider;
        this.progress = progress;
    }

    /**
     * Selects an application.
     *
     * @param settings the application's: {@code application.id}, {@code bootstrap.servers} and client settings
     */
    public static ApplicationDrain of(Map<?, ?> settings) {
        return new ApplicationDrain(new StreamsConfig(settings), Optional.empty(), LOG::info);
    }

    /** Like {@link #of(Map)}, for a test that injects faults with a {@code FaultyLog}. */
    public static ApplicationDrain of(Map<?, ?> settings, LogProvider provider) {
        return new ApplicationDrain(new StreamsConfig(settings), Optional.of(provider), LOG::info);
    }

    /** Returns a copy that reports its progress in lines of text, instead of logging it. */
    public ApplicationDrain withProgress(Consumer<String> listener) {
        return new ApplicationDrain(settings, provider, listener);
    }

    /**
     * Drains the application, and returns when nothing is left in it. After any failure but a {@link DrainException}, it may stay
     * drained.
     *
     * @throws IllegalArgumentException if no such application runs
     * @throws DrainException if the drain does not end in time, or cannot end. The application is then resumed, unless it was
     *     drained before
     */
    public void drain(Duration timeout) {
        drain(timeout, CommandTime.SYSTEM);
    }

    void drain(Duration timeout, CommandTime time) {
        if (timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException("the timeout of a drain must be positive: " + timeout);
        }
        try (ApplicationLog application = open("drained");
                var instances = new RunningInstances(application, time, settings.topicSettings())) {
            requireRunning(application);
            instances.requireOwn("drained");
            application.requireNoSwitch();
            application.requireWholeState();
            var run = new DrainRun(application, instances, time, progress);
            boolean wasDrained = isDrained(application, instances);
            run.ask();
            progress.accept("asked the instances of application " + application.id() + " to stop reading their inputs");
            run.obstacleAfter(TimeUnit.MILLISECONDS.convert(timeout)).ifPresent(obstacle -> {
                if (!wasDrained) {
                    instances.commit(List.of(new Entry.Resume()));
                }
                throw new DrainException("the drain of application " + application.id() + " was given up, and it "
                        + (wasDrained ? "still reads no input: " : "reads its input again: ") + obstacle);
            });
        }
    }

    private void requireRunning(ApplicationLog application) {
        if (application.isRunning()) {
            return;
        }
        KnownIds.require(application, settings.bootstrapServers(), "drained");
        application.checkRole();
        throw new IllegalArgumentException("no instance of application " + application.id()
                + " runs, so nothing would empty its topics. Start it, and drain it then");
    }

    /**
     * Lets the application read its inputs again, whether it runs or not.
     *
     * @return false if it was not drained
     * @throws IllegalArgumentException if no such application has run
     */
    public boolean resume() {
        try (ApplicationLog application = open("resumed");
                var instances = new RunningInstances(application, CommandTime.SYSTEM, settings.topicSettings())) {
            KnownIds.require(application, settings.bootstrapServers(), "resumed");
            application.requireWholeState();
            boolean wasDrained = isDrained(application, instances);
            instances.commit(List.of(new Entry.Resume())); // an open transaction of an instance can hide the drain
            return wasDrained;
        }
    }

    private static boolean isDrained(ApplicationLog application, RunningInstances instances) {
        imageOf(application); // the writer would fence a running switch
        var _ = instances.writer(); // decides the last transaction of a command that was killed
        return imageOf(application).drain().isPresent();
    }

    /** Refuses an application whose drain only a switch may end. */
    private static DeploymentImage imageOf(ApplicationLog application) {
        DeploymentImage image = application.readImage();
        if (image.cutFor(application.id()).isPresent()) {
            application.requireNoSwitch();
        }
        return image;
    }

    private ApplicationLog open(String participle) {
        if (provider.isEmpty()) {
            ApplicationLog.requireLog(settings, participle);
        }
        return ApplicationLog.openEvenIfRunning(settings, provider.orElseGet(LogProviders::installed));
    }
}
