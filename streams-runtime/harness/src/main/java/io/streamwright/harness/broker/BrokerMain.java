package io.streamwright.harness.broker;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The main class of the broker process. Formats the storage on first use, and exits when the parent process does.
 *
 * <p>Uses reflection because the broker's classes are only on the class path of that process.
 */
final class BrokerMain {
    /** The line on standard input that requests a clean shutdown. End of input means that the parent has died. */
    static final String STOP = "stop";

    private BrokerMain() {}

    /** Runs a broker. The arguments are its properties file, its data directory and the id for a new cluster. */
    public static void main(String[] arguments) throws ReflectiveOperationException {
        Thread parent = new Thread(BrokerMain::watchParent, "parent");
        parent.setDaemon(true);
        parent.start();
        if (!Files.exists(Path.of(arguments[1]).resolve("meta.properties"))) {
            format(arguments[0], arguments[2]);
        }
        Class.forName("kafka.Kafka").getMethod("main", String[].class).invoke(null, (Object)
                new String[] {arguments[0]});
    }

    private static void format(String settings, String clusterId) throws ReflectiveOperationException {
        String[] words = {"format", "--cluster-id", clusterId, "--config", settings};
        Object code = Class.forName("kafka.tools.StorageTool")
                .getMethod("execute", String[].class, PrintStream.class)
                .invoke(null, words, System.out);
        if (!Integer.valueOf(0).equals(code)) {
            throw new IllegalStateException("the broker's directory could not be formatted: code=" + code);
        }
    }

    private static void watchParent() {
        try (BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
            if (STOP.equals(commands.readLine())) {
                System.exit(0);
            }
        } catch (IOException e) {
            System.err.println("cannot read from the parent process: " + e);
        }
        Runtime.getRuntime().halt(1);
    }
}
