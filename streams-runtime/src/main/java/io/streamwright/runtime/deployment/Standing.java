package io.streamwright.runtime.deployment;

import com.google.common.collect.Streams;
import io.streamwright.StreamsConfig;
import io.streamwright.log.LogClient;
import io.streamwright.log.LogRecord;
import io.streamwright.task.input.Cut;
import io.streamwright.topology.ShadowTopics;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The {@link Requests} that hold for an application.
 *
 * @param isLive whether it was a shadow, and has taken over
 */
public record Standing(Optional<Requests.Drain> drain, boolean isLive, Optional<Requests.Retirement> retirement) {
    public static Standing in(List<LogRecord> history) {
        return new Standing(
                Streams.findLast(history.stream().filter(Requests::isAboutDrain))
                        .flatMap(Requests::drainIn),
                history.stream().anyMatch(Requests::isLive),
                history.stream()
                        .flatMap(entry -> Requests.retirementIn(entry).stream())
                        .findAny());
    }

    public static Standing of(LogClient log, String applicationId) {
        List<LogRecord> history = new ArrayList<>();
        DeploymentTopic.of(log, applicationId, history::add);
        return in(history);
    }

    /** Returns the topic that an application writes now for one of its outputs. */
    public static String writtenFor(String output, StreamsConfig config, LogClient log) {
        return ShadowTopics.of(config)
                .filter(names -> !of(log, names.id()).isLive)
                .map(names -> names.copyOf(output))
                .orElse(output);
    }

    /** Returns the cut that an unfinished switch to a shadow has left. */
    public Optional<Cut> cutFor(String shadow) {
        return drain.flatMap(Requests.Drain::cut).filter(cut -> cut.shadow().equals(shadow));
    }
}
