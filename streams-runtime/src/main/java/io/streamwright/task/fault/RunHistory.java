package io.streamwright.task.fault;

import java.util.function.Supplier;

/**
 * Orders an instance's dead letters among restores and resets.
 *
 * @param ledgerOffset the end offset of the replay ledger, whose events begin the history
 * @param deploymentOffset the end offset of the deployment topic. Both are read after joining the group, which keeps commands out
 * @param deploymentId the id of the deployment topic, which is known once tasks open; empty if there is none
 */
public record RunHistory(long ledgerOffset, long deploymentOffset, Supplier<String> deploymentId) {}
