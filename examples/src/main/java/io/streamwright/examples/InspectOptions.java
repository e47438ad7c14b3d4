package io.streamwright.examples;

import io.streamwright.StreamsConfig;
import io.streamwright.cli.launch.Between;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that turn the inspector on. Each of them implies {@code --inspect}. */
public final class InspectOptions {
    private static final int ANY_PORT = 0;

    @Option(names = "--inspect", description = "Show the application in a web page, until Ctrl-C.")
    boolean inspect;

    @Option(names = "--inspect-port", paramLabel = "N", description = "The port of that page (default: any free one).")
    @Between(max = 65_535)
    Optional<Integer> port = Optional.empty();

    @Option(names = "--inspect-data", description = "Let that page read topics and stores.")
    boolean showsData;

    public boolean isOn() {
        return inspect || port.isPresent() || showsData;
    }

    public Optional<Integer> port() {
        return port;
    }

    public boolean showsData() {
        return showsData;
    }

    /** Returns the application settings that these options stand for. */
    Map<String, Object> settings() {
        return isOn()
                ? Map.of(
                        StreamsConfig.INSPECT_LISTEN_CONFIG,
                        "127.0.0.1:" + port.orElse(ANY_PORT),
                        StreamsConfig.INSPECT_SHOW_DATA_CONFIG,
                        showsData)
                : Map.of();
    }
}
