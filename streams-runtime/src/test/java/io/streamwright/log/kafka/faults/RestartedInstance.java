package io.streamwright.log.kafka.faults;

import io.streamwright.runtime.StreamsApp;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An instance that is started again with its disk whenever it has stopped, as under a service manager. Confined to the test's thread. */
final class RestartedInstance implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RestartedInstance.class);
    private static final Duration CLOSE_LIMIT = Duration.ofMinutes(2);

    private final Supplier<StreamsApp> factory;
    private @Nullable StreamsApp app;
    private int starts;

    /** @param factory creates an application that is not started */
    RestartedInstance(Supplier<StreamsApp> factory) {
        this.factory = factory;
    }

    /** Starts the instance unless it is alive, and returns it if its state is {@code RUNNING}. */
    Optional<StreamsApp> keepAlive() {
        if (app != null && app.state().hasStartedOrFinishedShuttingDown()) {
            close();
        }
        if (app == null) {
            starts++;
            app = factory.get();
            try {
                app.start();
            } catch (KafkaException failure) {
                LOG.info("a start has failed, and is repeated", failure);
                close();
            }
        }
        return Optional.ofNullable(app).filter(started -> started.state() == StreamsApp.State.RUNNING);
    }

    int starts() {
        return starts;
    }

    /** Stops the instance until the next {@link #keepAlive}. */
    @Override
    public void close() {
        if (app != null && !app.close(CLOSE_LIMIT)) {
            throw new AssertionError("the instance has not stopped within " + CLOSE_LIMIT);
        }
        app = null;
    }
}
