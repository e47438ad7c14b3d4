package io.streamwright.harness.chaos;

import io.streamwright.examples.Console;
import io.streamwright.examples.ledger.CommittedRecords;
import io.streamwright.examples.ledger.LedgerJob;
import io.streamwright.harness.broker.LocalCluster;
import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Ledger topics on Kafka, shared by several ledger processes. Confined to the job's thread. */
record KafkaLedgerLog(Path directory, String address, Optional<LocalCluster> cluster) implements LedgerLog {
    static final int LEDGERS = 3;
    /** Two for each ledger. */
    private static final String PARTITIONS = "6";

    /** Uses an existing cluster. The ledgers keep their state under {@code directory}. */
    static KafkaLedgerLog on(String address, Path directory) {
        return new KafkaLedgerLog(directory, address, Optional.empty());
    }

    /** Starts local brokers, which are stopped on {@link #close}. */
    static KafkaLedgerLog onLocalBrokers(Path directory, int brokers, String classPath, Map<String, String> settings)
            throws IOException, InterruptedException {
        List<Path> directories = IntStream.rangeClosed(1, brokers)
                .mapToObj(number -> directory.resolve(brokers == 1 ? "broker" : "broker-" + number))
                .toList();
        LocalCluster cluster = LocalCluster.start(directories, classPath, settings);
        return new KafkaLedgerLog(directory, cluster.address(), Optional.of(cluster));
    }

    @Override
    public String place() {
        return cluster.map(ours -> ours.brokers().size() == 1
                        ? "the data of a broker: examples/run broker --data " + directory.resolve("broker")
                        : "the data of the brokers under " + directory)
                .orElse(address);
    }

    @Override
    public int ledgers() {
        return LEDGERS;
    }

    @Override
    public List<String> optionsOf(int number) {
        List<String> options = new ArrayList<>(List.of(
                "--data", directory.resolve("ledger-" + (number + 1)).toString(), "--bootstrap-server", address));
        if (number > 0) {
            options.add("--join");
        }
        return options;
    }

    @Override
    public Optional<String> partitionsOfNewTopics() {
        try (LogClient log = Logs.open(address, Map.of())) {
            boolean exist = log.topics().names().stream().anyMatch(LedgerJob.AUDITED_TOPICS::contains);
            return exist ? Optional.empty() : Optional.of(PARTITIONS);
        }
    }

    @Override
    public Optional<String> bootstrapServers() {
        return Optional.of(address);
    }

    @Override
    public boolean audit(Optional<String> databaseUrl, Console console) throws IOException, InterruptedException {
        console.printLine("reading the committed records with Kafka's own console consumer");
        try (LogClient log = Logs.open(address, Map.of());
                ConsoleConsumers records = ConsoleConsumers.start(
                        address, CommittedRecords.on(log), LedgerJob.AUDITED_TOPICS, directory)) {
            return LedgerJob.audit(log, address, records, databaseUrl, console);
        }
    }

    @Override
    public void close() {
        cluster.ifPresent(LocalCluster::close);
    }
}
