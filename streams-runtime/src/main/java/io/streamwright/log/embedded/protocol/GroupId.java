package io.streamwright.log.embedded.protocol;

/** A consumer group as a transaction participant. */
public record GroupId(String name) implements Participant {
    public GroupId {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("empty group id");
        }
    }
}
