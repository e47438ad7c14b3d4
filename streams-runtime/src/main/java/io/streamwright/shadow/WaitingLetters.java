package io.streamwright.shadow;

import io.streamwright.StreamsConfig;
import io.streamwright.change.command.StoppedApplication;
import io.streamwright.log.LogProvider;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.log.client.DeadLetterHeaders;
import io.streamwright.replay.DeadLetter;
import io.streamwright.replay.DeadLetterQueue;
import io.streamwright.topology.ShadowTopics;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Tells whether dead letters wait in a copy. The records decide, since a handler may choose any topic for them. */
record WaitingLetters(StoppedApplication application, StreamsConfig settings, LogProvider logs)
        implements Predicate<String> {
    @Override
    public boolean test(String copy) {
        if (!beginsWithDeadLetter(copy)
                && !new ShadowTopics(application.id()).declaredName(copy).equals(settings.deadLetterQueueTopic())) {
            return false;
        }
        Map<String, Object> ofCopy = new HashMap<>(settings.originals());
        ofCopy.put(StreamsConfig.APPLICATION_ID_CONFIG, application.id());
        ofCopy.put(StreamsConfig.ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME_CONFIG, copy);
        ofCopy.remove(StreamsConfig.SHADOW_OF_CONFIG);
        Set<DeadLetter.Status> found = EnumSet.noneOf(DeadLetter.Status.class);
        DeadLetterQueue.of(ofCopy, logs).withProgress(line -> {}).forEach(letter -> found.add(letter.status()));
        // A dead letter from an internal topic seems void once that topic is cleared up.
        return found.contains(DeadLetter.Status.WAITING)
                || found.contains(DeadLetter.Status.UNORDERED)
                || (found.contains(DeadLetter.Status.VOID)
                        && application.readImage().retirement().isPresent());
    }

    private boolean beginsWithDeadLetter(String copy) {
        List<LogRecord> first = new ArrayList<>();
        application
                .log()
                .topics()
                .stableOffsets(application.partitionsOf(Set.of(copy)))
                .forEach((partition, end) -> CommittedScan.scan(application.log(), partition, end, record -> {
                    first.add(record);
                    return false;
                }));
        return first.stream().anyMatch(record -> DeadLetterHeaders.areIn(record.headers()));
    }
}
