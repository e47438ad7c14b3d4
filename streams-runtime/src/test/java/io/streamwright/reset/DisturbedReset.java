package io.streamwright.reset;

import com.google.common.reflect.Reflection;
import io.streamwright.StreamsConfig;
import io.streamwright.change.command.ApplicationLog;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogProvider;
import java.util.Map;

/** Lets a test act in the middle of a reset. */
public final class DisturbedReset {
    private DisturbedReset() {}

    /** Runs or plans a reset through a provider, which the public methods do not take. */
    public static ResetPlan run(ApplicationReset reset, Map<?, ?> settings, LogProvider log, boolean isDryRun) {
        try (ApplicationLog application = ApplicationLog.open(new StreamsConfig(settings), log::open)) {
            return isDryRun ? reset.plan(application) : reset.run(application);
        }
    }

    public static void run(ApplicationReset reset, String applicationId, EngineLog log, Runnable beforeEachDeletion) {
        LogAdmin topics = Reflection.newProxy(LogAdmin.class, (proxy, method, arguments) -> {
            if (method.getName().equals("delete")) {
                beforeEachDeletion.run();
            }
            return method.invoke(log.topics(), arguments);
        });
        EngineLog disturbed = Reflection.newProxy(
                EngineLog.class,
                (proxy, method, arguments) ->
                        method.getName().equals("topics") ? topics : method.invoke(log, arguments));
        reset.run(new ApplicationLog(applicationId, disturbed));
    }
}
