package io.streamwright.dsl.plan;

import io.streamwright.dsl.settings.Consumption;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads a stream from either a list of topics or a topic pattern; the other component is empty. */
public record StreamSource(int id, String name, List<String> topics, Optional<Pattern> pattern, Consumption consumption)
        implements RootNode {

    public StreamSource {
        topics = List.copyOf(topics);
    }
}
