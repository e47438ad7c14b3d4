package io.streamwright.task.graph;

import io.streamwright.topology.OperatorWork;

/**
 * What an operator waits for.
 *
 * @param operator its name with its call site
 * @param description the rest of a sentence that starts with the operator
 */
public record OperatorWait(OperatorWork.Kind kind, String operator, String description) {}
