package io.streamwright.shadow;

import io.streamwright.StreamsConfig;
import io.streamwright.change.command.StoppedApplication;
import io.streamwright.log.LogProvider;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.log.client.DeadLetterHeaders;
import io.streamwright.replay.DeadLetter;
import io.streamwright.topology.ShadowTopics;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Predicate;

/** Tells whether dead letters wait in a copy. The records decide, since a handler may choose any topic for them. */
record WaitingLetters(StoppedApplication application, StreamsConfig settings, LogProvider logs)
        implements Predicate<String> {
    @Override
    public boolean test(String copy) {
        if (!hasDeadLetters(copy)
                && !new ShadowTopics(application.id()).declaredName(copy).equals(settings.deadLetterQueueTopic())) {
            return false;
        }
        Set<DeadLetter.Status> found = EnumSet.noneOf(DeadLetter.Status.class);
        Party.deadLetters(application.id(), copy, settings, logs).forEach(letter -> found.add(letter.status()));
        // A dead letter from an internal topic seems void once that topic is cleared up.
        return found.contains(DeadLetter.Status.WAITING)
                || found.contains(DeadLetter.Status.UNORDERED)
                || (found.contains(DeadLetter.Status.VOID)
                        && application.readImage().retirement().isPresent());
    }

    private boolean hasDeadLetters(String copy) {
        return application.log().topics().stableOffsets(application.partitionsOf(Set.of(copy))).entrySet().stream()
                .anyMatch(end -> !CommittedScan.scan(
                        application.log(),
                        end.getKey(),
                        end.getValue(),
                        record -> !DeadLetterHeaders.areIn(record.headers())));
    }
}
