package io.streamwright.examples.cdc;

import io.streamwright.runtime.StreamsApp;
import java.util.Properties;

/** Runs the second version until it is stopped. Its arguments are the brokers and the state directory. */
final class CdcInstance {
    private CdcInstance() {}

    public static void main(String[] arguments) {
        var settings = new Properties();
        settings.put("application.id", "cdc");
        settings.put("bootstrap.servers", arguments[0]);
        settings.put("state.dir", arguments[1]);
        var app = new StreamsApp(CdcTopology.secondVersion(), settings);
        Runtime.getRuntime().addShutdownHook(new Thread(app::close));
        app.start();
    }
}
