package io.streamwright.dsl.plan;

import io.streamwright.state.StoreBuilder;

/** A store added with {@code StreamsBuilder.addStateStore}. */
public record StoreDeclaration(int id, StoreBuilder<?> builder) implements RootNode {

    @Override
    public String name() {
        return builder.name();
    }
}
