package io.streamwright.runtime;

import com.google.common.collect.Maps;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.log.simulated.SimulatedThread;
import io.streamwright.log.simulated.Timeline;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Makes the requests of a {@link SimulatedThread} block as they do on Kafka. Other instances and commands run while it waits, which it may
 * before and after any request. Calls on the test's thread stay as they are.
 *
 * @param travel waits for one message
 */
record BlockingLog(Timeline timeline, Runnable travel) {

    EngineLog around(EngineLog log) {
        LogAdmin topics = Proxies.around(LogAdmin.class, log.topics(), (method, arguments, call) -> switch (method) {
            case "areMadeByOthers" -> call.get();
            case "requestOffsets" -> request(call, response -> timingOut((Map<?, ?>) response));
            default -> request(call, UnaryOperator.identity());
        });
        return Proxies.around(EngineLog.class, log, (method, arguments, call) -> switch (method) {
            case "topics" -> topics;
            case "openReader" -> SimulatedThread.isCurrent() ? around((LogReader) call.get()) : call.get();
            case "openWriter" -> request(call, writer -> around((TransactionalWriter) writer));
            default -> call.get();
        });
    }

    private Object request(Supplier<Object> call, UnaryOperator<Object> blocking) {
        if (!SimulatedThread.isCurrent()) {
            return call.get();
        }
        SimulatedThread.requireAlive();
        travel.run();
        Object response = blocking.apply(call.get());
        travel.run();
        return response;
    }

    /** The caller would wait in real time for a partition that has no leader. */
    private static Map<?, ?> timingOut(Map<?, ?> results) {
        return new HashMap<>(Maps.transformValues(
                results,
                result -> ((CompletableFuture<?>) result).isDone()
                        ? result
                        : CompletableFuture.failedFuture(new TimeoutException("no leader"))));
    }

    private LogReader around(LogReader reader) {
        return Proxies.mapping(LogReader.class, reader, "poll", (List<?> polled) -> {
            if (polled.isEmpty() && SimulatedThread.isCurrent()) {
                timeline.sleep(Turns.STEP_MS);
            }
            return polled;
        });
    }

    /** A commit returns before its markers are written. */
    private TransactionalWriter around(TransactionalWriter writer) {
        return Proxies.around(TransactionalWriter.class, writer, (method, arguments, call) -> {
            Object result = call.get();
            if (result instanceof CompletableFuture<?> response) {
                SimulatedThread.await(response::isDone);
            }
            return result;
        });
    }
}
