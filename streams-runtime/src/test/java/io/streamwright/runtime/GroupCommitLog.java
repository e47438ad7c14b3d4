package io.streamwright.runtime;

import com.google.common.reflect.Reflection;
import io.streamwright.log.GroupCommitSupport;
import io.streamwright.log.LogClient;
import io.streamwright.log.LogProvider;
import io.streamwright.log.TransactionalWriter;
import io.streamwright.log.WriterOptions;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;

/** Lets a log that acknowledges every call at once, such as a faulty embedded one, run with group commit. */
record GroupCommitLog(LogProvider logs) implements LogProvider {
    @Override
    public boolean accepts(String address) {
        return logs.accepts(address);
    }

    @Override
    public LogClient open(String address, Map<String, ?> config) {
        LogClient log = logs.open(address, config);
        return Reflection.newProxy(
                LogClient.class,
                (proxy, method, args) -> method.getName().equals("groupCommit")
                        ? Optional.of(new Support(log))
                        : call(log, method, args));
    }

    static Object call(Object target, Method method, Object[] args) throws Throwable {
        try {
            return method.invoke(target, args);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    private record Support(LogClient log) implements GroupCommitSupport {
        @Override
        public Writer openSharedWriter(WriterOptions options) {
            TransactionalWriter writer = log.openWriter(options);
            return Reflection.newProxy(Writer.class, (proxy, method, args) -> switch (method.getName()) {
                case "flush" -> CompletableFuture.completedFuture(null);
                case "unacknowledged" -> Map.of();
                default -> call(writer, method, args);
            });
        }

        @Override
        public RecordCheck recordCheck(TopicPartition partition) {
            return (timestamp, key, value, headers) -> {};
        }

        @Override
        public Set<String> instanceIds(String groupId) {
            return Set.of();
        }

        @Override
        public void fence(Set<String> transactionalIds, Duration transactionTimeout) {
            // no task has had a producer of its own
        }
    }
}
