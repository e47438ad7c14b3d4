package io.streamwright.examples.broker;

import io.streamwright.examples.Arguments;
import io.streamwright.examples.Console;
import io.streamwright.examples.DataDirectory;
import io.streamwright.examples.Job;
import io.streamwright.examples.Option;
import io.streamwright.examples.StopSignal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Runs a local Kafka broker until the user stops it. */
public final class BrokerJob implements Job {
    static final Option PORT = Option.value("--port", "N", "where it listens, on 127.0.0.1 only (default: 9092)");

    private static final Option DATA = Option.value(
            Option.DATA.name(), "DIR", "where its data is kept from run to run (default: data/broker in the project)");

    private static final long DEFAULT_PORT = 9092;
    private static final long MAX_PORT = 65_535;
    private static final Duration LOOK_AGAIN = Duration.ofMillis(200);

    @Override
    public String name() {
        return "broker";
    }

    @Override
    public String summary() {
        return "runs a broker of Apache Kafka on this machine, for the other jobs to try";
    }

    @Override
    public String description() {
        return """
                One broker with its controller, in a process of its own, without security and for this machine only. Other
                jobs keep their topics there with --bootstrap-server 127.0.0.1:9092, and so do programs of yours.
                It runs until Ctrl-C. Its topics are there again the next time; delete the directory to be rid of them.""";
    }

    @Override
    public List<Option> options() {
        return List.of(PORT, DATA);
    }

    @Override
    public boolean run(Arguments arguments, Console console) throws IOException, InterruptedException {
        int port = (int) arguments.number(PORT, 1, MAX_PORT).orElse(DEFAULT_PORT);
        Path directory = DataDirectory.of(arguments, console, name()).path();
        try (StopSignal stop = StopSignal.ofProcess();
                LocalBroker broker = LocalBroker.start(directory, port)) {
            console.say("a broker of Apache Kafka runs at %s; its data is in %s", broker.address(), directory);
            console.say("try it:   examples/run word-count --bootstrap-server %s", broker.address());
            console.say("stop it:  Ctrl-C");
            while (!stop.await(LOOK_AGAIN)) {
                if (broker.awaitEnd(Duration.ZERO)) {
                    throw new IllegalStateException(
                            "the broker has ended; the end of its log " + broker.logFile() + ": " + broker.lastWords());
                }
            }
            broker.stop();
            console.say("the broker is stopped");
            return true;
        }
    }
}
