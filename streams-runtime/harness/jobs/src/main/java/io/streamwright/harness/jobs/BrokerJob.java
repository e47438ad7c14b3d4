package io.streamwright.harness.jobs;

import io.streamwright.cli.launch.Between;
import io.streamwright.cli.launch.UsageException;
import io.streamwright.examples.Console;
import io.streamwright.examples.DataDirectory;
import io.streamwright.examples.Job;
import io.streamwright.examples.StopSignal;
import io.streamwright.harness.broker.LocalBroker;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs a local Kafka broker until the user stops it. */
@Command(name = "broker", header = "Runs a local Kafka broker for the other jobs.", description = """
                Starts a single broker without security, until Ctrl-C. Use it with --bootstrap-server 127.0.0.1:9092.
                Its topics persist until the data directory is deleted.
                """)
final class BrokerJob extends Job {

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(200);

    @Option(names = "--port", paramLabel = "N", description = "The port, on 127.0.0.1 only (default: 9092).")
    @Between(max = 65_535)
    int port = 9092;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "The broker's directory (default: data/broker in the project).")
    Optional<Path> data = Optional.empty();

    BrokerJob(Console console) {
        super(console);
    }

    @Override
    protected boolean run() throws IOException, InterruptedException {
        Path directory = DataDirectory.create(data, console, "broker").path();
        requireUnused(directory);
        try (StopSignal stop = StopSignal.ofProcess();
                LocalBroker broker = LocalBroker.start(directory, port)) {
            console.printLine("a Kafka broker is running at %s; its data is in %s", broker.address(), directory);
            console.printLine("try it:   examples/run word-count --bootstrap-server %s", broker.address());
            console.printLine("stop it:  Ctrl-C");
            while (!stop.await(CHECK_INTERVAL)) {
                if (broker.awaitEnd(Duration.ZERO)) {
                    throw new IllegalStateException(
                            "the broker has exited; the end of its log " + broker.logFile() + ": " + broker.endOfLog());
                }
            }
            broker.stop();
            console.printLine("the broker is stopped");
            return true;
        }
    }

    private void requireUnused(Path directory) throws IOException {
        if (LocalBroker.isInUse(directory)) {
            throw new UsageException("data directory " + directory
                    + " is in use by a broker that is running; use that one, stop it, or choose another --data");
        }
        try {
            new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
        } catch (BindException e) {
            throw new UsageException("port " + port + " is in use, perhaps by another broker; choose another --port");
        }
    }
}
