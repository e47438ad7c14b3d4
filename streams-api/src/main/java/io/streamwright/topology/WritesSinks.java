package io.streamwright.topology;

import java.util.List;

/** Marks the supplier of the operator that hands a topic to transactional sinks, so that a start can check them. */
public interface WritesSinks {
    /** Returns the sinks, once the topology is built. */
    List<SinkDefinition<?, ?>> sinks();
}
