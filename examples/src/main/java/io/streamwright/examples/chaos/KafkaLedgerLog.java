package io.streamwright.examples.chaos;

import io.streamwright.examples.Console;
import io.streamwright.examples.broker.LocalBroker;
import io.streamwright.examples.ledger.LedgerJob;
import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Ledger topics on Kafka, shared by several ledger processes. Confined to the job's thread. */
final class KafkaLedgerLog implements LedgerLog {
    private static final int LEDGERS = 3;
    /** Two for each ledger. */
    private static final String PARTITIONS = "6";

    private final Path directory;
    private final String address;
    private final Optional<LocalBroker> broker;

    private KafkaLedgerLog(Path directory, String address, Optional<LocalBroker> broker) {
        this.directory = directory;
        this.address = address;
        this.broker = broker;
    }

    /** Uses an existing cluster. The ledgers keep their state under {@code directory}. */
    static KafkaLedgerLog on(String address, Path directory) {
        return new KafkaLedgerLog(directory, address, Optional.empty());
    }

    /** Starts a local broker, which is stopped on {@link #close}. */
    static KafkaLedgerLog onLocalBroker(Path directory) throws IOException, InterruptedException {
        LocalBroker broker = LocalBroker.start(directory.resolve("broker"), LocalBroker.ANY_PORT);
        return new KafkaLedgerLog(directory, broker.address(), Optional.of(broker));
    }

    @Override
    public String place() {
        return broker.isPresent()
                ? "the data of a broker: examples/run broker --data " + directory.resolve("broker")
                : address;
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
    public boolean mayRestart() {
        return broker.isPresent();
    }

    @Override
    public void restart(boolean kill) throws IOException, InterruptedException {
        LocalBroker ours = broker.orElseThrow();
        if (kill) {
            ours.kill();
        } else {
            ours.stop();
        }
        ours.restart();
    }

    @Override
    public boolean audit(Console console) throws IOException, InterruptedException {
        console.printLine("reading the committed records with Kafka's own console consumer");
        try (LogClient log = Logs.open(address, Map.of());
                ConsoleConsumers records = ConsoleConsumers.start(address, LedgerJob.AUDITED_TOPICS, directory)) {
            return LedgerJob.audit(log, records, console);
        }
    }

    @Override
    public void close() {
        broker.ifPresent(LocalBroker::close);
    }
}
