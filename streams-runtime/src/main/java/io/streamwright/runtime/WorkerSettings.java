package io.streamwright.runtime;

import io.streamwright.errors.TransactionErrorHandler;
import io.streamwright.transaction.ErrorRules;

/**
 * The settings shared by all workers.
 *
 * @param namePrefix the prefix of thread names
 * @param pollMs how long an idle worker waits for input
 * @param purgeIntervalMs how often consumed records are deleted from repartition topics
 */
record WorkerSettings(String namePrefix, int count, long pollMs, long purgeIntervalMs, ErrorRules errors) {

    WorkerSettings with(TransactionErrorHandler handler) {
        return new WorkerSettings(namePrefix, count, pollMs, purgeIntervalMs, errors.with(handler));
    }

    long retryBackoffMs() {
        return errors.retryBackoffMs();
    }

    String nameOf(int worker) {
        return namePrefix + "-worker-" + worker;
    }
}
