package io.streamwright.testing.oracle;

import io.streamwright.change.command.CommandTime;
import io.streamwright.control.Requests;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogProvider;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.SimulatedInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.GroupMaxSizeReachedException;
import org.apache.kafka.common.errors.TimeoutException;

/** One run of a command beside an application. The simulation goes on before and after each of its requests, and while it sleeps. */
final class CommandProcess {
    private static final Set<String> LOCAL_CALLS =
            Set.of("areMadeByOthers", "position", "seek", "assign", "transactionalId", "begin", "append", "close");

    /** A command has hundreds of other requests. If those took time too, the input would end before its first reading. */
    private static final Pattern SLOW_CALLS = Pattern.compile(".*Offsets|poll|commit|openWriter");

    /** How long Kafka's admin client repeats a request. */
    private static final long API_TIMEOUT_MS = 60_000;

    private final SimulatedApp app;
    private final Dice dice;
    private final Fate fate;
    private final Consumer<Situation> met;
    private final int oneSlowMessageIn;

    /** Whether compaction removes tombstones at once. Instances still get them, since they could not keep a store otherwise. */
    private final boolean losesTombstones;

    private Runnable onStableOffsets = () -> {};
    private BooleanSupplier exposes = () -> true;

    private boolean isExposed;
    private int commits;
    private int messagesBeforeFault;
    private boolean isKilled;

    enum Fate {
        UNHARMED,
        LOSES_A_MESSAGE,
        FROZEN_IN_A_PAUSE,
        KILLED,
        KILLED_IN_A_PAUSE
    }

    CommandProcess(SimulatedApp app, Dice dice, Fate fate, Consumer<Situation> met) {
        this.app = app;
        this.dice = dice;
        this.fate = fate;
        this.met = met;
        oneSlowMessageIn = dice.pick(List.of(6, 15, 50));
        losesTombstones = dice.oneIn(3);
        messagesBeforeFault = dice.between(0, waitsForAPause() ? 20 : dice.pick(List.of(60, 200, 400)));
    }

    private boolean waitsForAPause() {
        return fate == Fate.KILLED_IN_A_PAUSE || fate == Fate.FROZEN_IN_A_PAUSE;
    }

    /** Calls a listener at each moment at which the brokers give the command the group's stable offsets. */
    void onStableOffsets(Runnable listener) {
        onStableOffsets = listener;
    }

    /** Puts the fault some messages after the moment at which a condition holds. */
    void spareUntil(BooleanSupplier condition, int messages) {
        exposes = condition;
        messagesBeforeFault = messages;
    }

    /** Returns how many commits the command has begun to send. */
    int commits() {
        return commits;
    }

    CommandTime time() {
        return new CommandTime(app.cluster().timeline(), app::runFor);
    }

    /** Returns a log whose group is in use, even if all instances are about to start again. */
    LogProvider log(UnaryOperator<EngineLog> wrapper) {
        return Proxies.mapping(
                LogProvider.class,
                app.logOfTools(this::connect),
                "open",
                (EngineLog log) -> Proxies.around(EngineLog.class, wrapper.apply(log), (method, arguments, call) -> {
                    if (method.equals("join")) {
                        throw new GroupMaxSizeReachedException("the group has members");
                    }
                    return call.get();
                }));
    }

    private EngineLog connect(EngineLog log) {
        LogAdmin topics = Proxies.around(
                LogAdmin.class,
                log.topics(),
                (method, arguments, call) -> send(method, () -> {
                    Object response = withRetries(call);
                    if (method.equals("committedOffsets")) {
                        onStableOffsets.run();
                        app.runFor(dice.oneIn(3) ? 150 : 0); // long enough for a whole transaction
                    }
                    return method.equals("tombstoneRetentionMs")
                                    && losesTombstones
                                    && isCompacted((String) arguments[0])
                            ? OptionalLong.of(0)
                            : response;
                }));
        return Proxies.around(EngineLog.class, log, (method, arguments, call) -> switch (method) {
            case "topics" -> topics;
            case "openReader" -> around((LogReader) call.get());
            case "openWriter" -> around((TransactionalWriter) send(method, () -> withRetries(call)));
            default -> call.get();
        });
    }

    private TransactionalWriter around(TransactionalWriter writer) {
        return Proxies.around(
                TransactionalWriter.class,
                writer,
                (method, arguments, call) -> send(method, () -> {
                    Object result = call.get();
                    while (result instanceof Future<?> commit && !commit.isDone() && app.takeTurns()) {
                        travel();
                    }
                    return result;
                }));
    }

    private LogReader around(LogReader reader) {
        LogReader cleaned = Proxies.mapping(
                LogReader.class,
                reader,
                "poll",
                (List<FetchedRecords> polled) ->
                        polled.stream().map(this::withoutExpiredTombstones).toList());
        return Proxies.around(LogReader.class, cleaned, (method, arguments, call) -> {
            try {
                return send(method, call);
            } catch (OffsetOutOfRangeException purged) {
                met.accept(Situation.PURGED_BEFORE_ITS_COPY);
                throw purged;
            }
        });
    }

    /** A broker has a retention of tombstones only for such a topic. */
    private boolean isCompacted(String topic) {
        return app.cluster()
                .topics()
                .describe(topic)
                .filter(spec -> spec.config().getOrDefault("cleanup.policy", "").contains("compact"))
                .isPresent();
    }

    private FetchedRecords withoutExpiredTombstones(FetchedRecords fetched) {
        long horizon =
                losesTombstones ? app.cluster().partition(fetched.partition()).compactedOffset() : 0;
        List<LogRecord> kept = new ArrayList<>(fetched.records());
        if (kept.removeIf(record -> record.value() == null && record.offset() < horizon)) {
            met.accept(Situation.TOMBSTONE_EXPIRED_BEFORE_ITS_COPY);
        }
        return new FetchedRecords(fetched.partition(), kept, fetched.nextOffset());
    }

    private Object withRetries(Supplier<Object> request) {
        for (long endMs = app.elapsedMs() + API_TIMEOUT_MS; ; app.runFor(250)) {
            try {
                return request.get();
            } catch (TimeoutException unavailable) {
                if (app.elapsedMs() > endMs) {
                    throw unavailable;
                }
            }
        }
    }

    private Object send(String method, Supplier<Object> request) {
        if (isKilled && !method.equals("close")) {
            throw new KilledException();
        }
        commits += method.equals("commit") ? 1 : 0;
        if (LOCAL_CALLS.contains(method)) {
            return request.get();
        }
        if (!SLOW_CALLS.matcher(method).matches()) {
            if (dice.oneIn(10)) {
                meetFate();
            }
            return request.get();
        }
        travel();
        Object response = request.get();
        travel();
        return response;
    }

    /** Lets the others run while a message is on its way. They may be left in the middle of a commit. */
    private void travel() {
        if (dice.oneIn(oneSlowMessageIn)) {
            var turns = new AtomicInteger(dice.between(1, 12));
            app.interruptWhen(() -> turns.getAndDecrement() <= 0);
            app.cluster().compact();
        } else if (dice.oneIn(oneSlowMessageIn)) {
            app.takeTurns();
        }
        meetFate();
    }

    private void meetFate() {
        isExposed = isExposed || exposes.getAsBoolean();
        boolean isPaused = app.instances().stream().anyMatch(SimulatedInstance::isPausedByCommand);
        if (isExposed && (isPaused || !waitsForAPause()) && messagesBeforeFault-- == 0) {
            switch (fate) {
                case UNHARMED -> {}
                case LOSES_A_MESSAGE -> throw new TimeoutException("a message of the command is lost");
                case FROZEN_IN_A_PAUSE -> {
                    app.runFor(Requests.PAUSE_MS + 500);
                    app.cluster().compact();
                }
                case KILLED, KILLED_IN_A_PAUSE -> {
                    met.accept(isPaused ? Situation.KILLED_IN_A_PAUSE : Situation.COMMAND_KILLED);
                    isKilled = true;
                    throw new KilledException();
                }
            }
        }
    }

    /** Unwinds a command, which sends nothing more. */
    static final class KilledException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }
}
