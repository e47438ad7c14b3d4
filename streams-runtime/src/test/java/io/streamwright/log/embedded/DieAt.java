package io.streamwright.log.embedded;

import io.streamwright.log.embedded.execution.FaultPoints;
import org.apache.kafka.common.KafkaException;

/** Simulates a crash: throws when a point is reached for the n-th time, and at every point afterwards. */
final class DieAt implements FaultPoints {
    private final FaultPoint point;
    private int rest;

    DieAt(FaultPoint point, int occurrence) {
        this.point = point;
        this.rest = occurrence;
    }

    @Override
    public void reached(FaultPoint here) {
        if (here == point) {
            rest--;
        }
        if (hasStruck()) {
            throw new KafkaException(message());
        }
    }

    boolean hasStruck() {
        return rest <= 0;
    }

    String message() {
        return "died at " + point;
    }
}
