package io.streamwright.harness.chaos;

import io.streamwright.examples.Console;
import io.streamwright.harness.broker.LocalCluster;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The log, embedded or Kafka, that holds the ledger's topics in a chaos run. Confined to the job's thread. */
interface LedgerLog extends AutoCloseable {

    /** Returns a human-readable location of the topics. */
    String place();

    /** Returns the number of concurrent ledger processes. */
    int ledgers();

    /**
     * Returns the command-line options that set a ledger process's log, data directory and role.
     *
     * @param number the index of the process; process 0 also produces the payments
     */
    List<String> optionsOf(int number);

    /** Returns the default partition count for new topics; empty to let the ledger job choose. */
    default Optional<String> partitionsOfNewTopics() {
        return Optional.empty();
    }

    /** Returns the brokers' addresses; empty for the embedded log. */
    default Optional<String> bootstrapServers() {
        return Optional.empty();
    }

    /** Returns the cluster if this job started it, and may therefore disturb it. */
    default Optional<LocalCluster> cluster() {
        return Optional.empty();
    }

    /** Audits the topics after the ledgers have stopped, prints the findings and returns whether all passed. */
    boolean audit(Optional<String> databaseUrl, Console console) throws IOException, InterruptedException;

    @Override
    void close() throws IOException;
}
