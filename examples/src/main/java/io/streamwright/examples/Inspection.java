package io.streamwright.examples;

import io.streamwright.runtime.StreamsApp;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * Shows a job's application in the inspector, if the options ask for it. Close it when the job has printed its results.
 * Confined to the job's thread.
 */
public final class Inspection implements AutoCloseable {
    private final InspectOptions options;
    private final Console console;
    private @Nullable StopSignal stop;

    public Inspection(InspectOptions options, Console console) {
        this.options = options;
        this.console = console;
    }

    public boolean isOn() {
        return options.isOn();
    }

    /** Returns a copy of the settings, with those of the inspector. */
    public Properties addTo(Properties settings) {
        Properties all = new Properties();
        all.putAll(settings);
        all.putAll(options.settings());
        return all;
    }

    /** Prints the URL of a started application's inspector, if it has one. */
    public void printUrl(StreamsApp app) {
        app.inspectorAddress()
                .ifPresent(address ->
                        console.printLine("inspector: http://%s:%d/", address.getHostString(), address.getPort()));
    }

    /** If the inspector is on, waits for Ctrl-C. The JVM then stays alive until {@link #close}. */
    public void awaitCtrlC() throws InterruptedException {
        if (isOn()) {
            stop = StopSignal.ofProcess();
            console.printLine("the inspector stays open; press Ctrl-C to close it and see the results");
            stop.await();
        }
    }

    @Override
    public void close() {
        if (stop != null) {
            stop.close();
        }
    }
}
