package io.streamwright.reset;

import com.google.common.reflect.Reflection;
import io.streamwright.log.LogClient;
import io.streamwright.log.LogTopics;
import io.streamwright.reset.stopped.StoppedApplication;

/** Lets a test act in the middle of a reset. */
public final class DisturbedReset {
    private DisturbedReset() {}

    public static void run(ApplicationReset reset, String applicationId, LogClient log, Runnable beforeEachDeletion) {
        LogTopics topics = Reflection.newProxy(LogTopics.class, (proxy, method, arguments) -> {
            if (method.getName().equals("delete")) {
                beforeEachDeletion.run();
            }
            return method.invoke(log.topics(), arguments);
        });
        LogClient disturbed = Reflection.newProxy(
                LogClient.class,
                (proxy, method, arguments) ->
                        method.getName().equals("topics") ? topics : method.invoke(log, arguments));
        reset.run(new StoppedApplication(applicationId, disturbed));
    }
}
