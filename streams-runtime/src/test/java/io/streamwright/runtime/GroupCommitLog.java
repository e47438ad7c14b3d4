package io.streamwright.runtime;

import com.google.common.reflect.Reflection;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.GroupCommitSupport;
import io.streamwright.log.client.LogProvider;
import io.streamwright.log.client.WriterOptions;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.function.BiFunction;

/** Makes the tasks share transactions even on a {@code FaultyLog}. */
public record GroupCommitLog(LogProvider logs) implements LogProvider {
    @Override
    public EngineLog open(String address, Map<String, ?> config) {
        return withWriters(logs.open(address, config), true, GroupCommitSupport::openSharedWriter);
    }

    /**
     * Returns a client whose committers get their writers from {@code writers}.
     *
     * @param shares whether tasks share transactions
     */
    static EngineLog withWriters(
            EngineLog log,
            boolean shares,
            BiFunction<GroupCommitSupport, WriterOptions, GroupCommitSupport.Writer> writers) {
        return Reflection.newProxy(EngineLog.class, (client, ofClient, clientArgs) -> {
            if (!ofClient.getName().equals("groupCommit")) {
                return call(log, ofClient, clientArgs);
            }
            GroupCommitSupport support = log.groupCommit();
            return Reflection.newProxy(GroupCommitSupport.class, (proxy, method, args) -> switch (method.getName()) {
                case "sharesTransactions" -> shares;
                case "openSharedWriter" -> writers.apply(support, (WriterOptions) args[0]);
                default -> call(support, method, args);
            });
        });
    }

    static Object call(Object target, Method method, Object[] args) throws Throwable {
        try {
            return method.invoke(target, args);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
