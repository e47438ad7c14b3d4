package io.streamwright.task.fault;

import java.util.function.Supplier;

/**
 * Orders an instance's dead letters among restores and resets.
 *
 * @param ledgerOffset the end offset of the replay ledger, read after joining the group, which keeps tools out
 * @param deploymentId the id of the deployment topic, which is known once tasks open; empty if there is none
 */
public record RunHistory(long ledgerOffset, Supplier<String> deploymentId) {}
