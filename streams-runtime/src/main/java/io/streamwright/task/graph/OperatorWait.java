package io.streamwright.task.graph;

/**
 * What an operator waits for.
 *
 * @param isCall whether that is a call, as opposed to a timer
 * @param operator its name with its call site
 * @param description the rest of a sentence that starts with the operator
 */
public record OperatorWait(boolean isCall, String operator, String description) {}
