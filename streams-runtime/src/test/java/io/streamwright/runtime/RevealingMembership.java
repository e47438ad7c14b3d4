package io.streamwright.runtime;

import com.google.common.reflect.Reflection;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.LogProvider;
import io.streamwright.log.client.LogProviders;
import java.util.Map;
import java.util.function.Consumer;

/** Opens the installed logs, and passes on the group membership of the application, so that a test can request rebalances. */
record RevealingMembership(Consumer<GroupMembership> receiver) implements LogProvider {
    @Override
    public EngineLog open(String address, Map<String, ?> config) {
        EngineLog log = LogProviders.open(address, config);
        return Reflection.newProxy(EngineLog.class, (proxy, method, args) -> {
            Object result = GroupCommitLog.call(log, method, args);
            if (result instanceof GroupMembership joined) {
                receiver.accept(joined);
            }
            return result;
        });
    }
}
