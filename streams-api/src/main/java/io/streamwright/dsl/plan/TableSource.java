package io.streamwright.dsl.plan;

import io.streamwright.dsl.settings.Consumption;
import io.streamwright.dsl.settings.Materialization;
import java.util.Optional;

/**
 * Reads a topic as a table.
 *
 * @param store used only if it is named, has a time to live or is needed downstream
 * @param topicIsChangelog whether the store is restored from the source topic instead of a separate changelog
 */
public record TableSource(
        int id,
        String name,
        String sourceName,
        String topic,
        Consumption consumption,

        Materialization store,
        boolean topicIsChangelog)
        implements TableNode, RootNode {

    /** Returns a copy that uses the source topic as its changelog. */
    public TableSource withTopicAsChangelog() {
        return new TableSource(id, name, sourceName, topic, consumption, store, true);
    }

    @Override
    public Optional<Materialization> keepableIn() {
        return Optional.of(store);
    }
}
