package io.streamwright.shadow;

import io.streamwright.StreamsConfig;
import io.streamwright.change.command.ApplicationLog;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.log.client.DeadLetterHeaders;
import io.streamwright.log.client.LogProvider;
import io.streamwright.replay.DeadLetter;
import io.streamwright.topology.ShadowTopics;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Predicate;

/** Tells whether dead letters wait in a copy, or could again after a restore. The records decide, since a handler may choose any topic for them. */
record WaitingLetters(ApplicationLog application, StreamsConfig settings, LogProvider logs)
        implements Predicate<String> {
    @Override
    public boolean test(String copy) {
        if (!hasDeadLetters(copy)
                && !new ShadowTopics(application.id()).declaredName(copy).equals(settings.deadLetterQueueTopic())) {
            return false;
        }
        Set<DeadLetter.Status> found = EnumSet.noneOf(DeadLetter.Status.class);
        Party.deadLetters(application.id(), copy, settings, logs).forEach(letter -> found.add(letter.status()));
        // One from an internal topic seems void once that topic is cleared up.
        return application.readImage().retirement().isPresent()
                ? !Collections.disjoint(
                        found, Set.of(DeadLetter.Status.WAITING, DeadLetter.Status.UNORDERED, DeadLetter.Status.VOID))
                : !found.isEmpty();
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
