package io.streamwright.topology;

import java.util.List;

/** A named node of a topology. */
public sealed interface TopologyNode permits SourceNode, ProcessorNode, SinkNode {

    /** Returns the name, unique within the topology. */
    String name();

    /** Returns the names of the nodes that forward to this one, in the order in which they were given; empty for a source. */
    List<String> parents();
}
