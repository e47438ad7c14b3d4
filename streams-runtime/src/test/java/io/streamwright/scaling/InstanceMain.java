package io.streamwright.scaling;

import io.streamwright.StreamsConfig;
import io.streamwright.errors.CategoryTransactionErrorHandler;
import io.streamwright.runtime.StreamsApp;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Properties;

/**
 * The main class of an {@link InstanceProcess}. It prints a line for each change of the application's state ({@code state RUNNING}) and
 * for each error of a transaction ({@code error CATEGORY TASK EXCEPTION}).
 */
final class InstanceMain {
    private InstanceMain() {}

    /** Runs an instance: the address, the application's id, the instance's name, its directory, and settings. */
    public static void main(String[] args) throws IOException {
        CountingApplication application = new CountingApplication(args[0], args[1]);
        Properties settings = application.settings(args[2], Path.of(args[3]));
        for (String setting : Arrays.asList(args).subList(4, args.length)) {
            int end = setting.indexOf('=');
            settings.put(setting.substring(0, end), setting.substring(end + 1));
        }
        CategoryTransactionErrorHandler handler = new CategoryTransactionErrorHandler();
        StreamsApp app = new StreamsApp(application.topology(args[2]), new StreamsConfig(settings));
        app.setTransactionErrorHandler(context -> {
            System.out.println("error " + context.category() + " " + context.taskId() + " "
                    + context.cause().getClass().getSimpleName());
            return handler.handle(context);
        });
        app.setStateListener((now, before) -> System.out.println("state " + now));
        app.start();
        BufferedReader parent = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        if (parent.readLine() == null) {
            Runtime.getRuntime().halt(1); // the parent is gone
        }
        app.close();
    }
}
