package io.streamwright.log.embedded.protocol;

import org.jspecify.annotations.Nullable;

/** A consumer group as a transaction participant. */
public record GroupId(String name) implements Participant {
    public GroupId {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("empty group id");
        }
    }

    @Override
    public <R extends @Nullable Object> R match(Cases<R> cases) {
        return cases.group(this);
    }
}
