package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.LogProvider;
import io.streamwright.log.client.MemberExpelledException;
import io.streamwright.log.embedded.EmbeddedLog;
import io.streamwright.log.embedded.EmbeddedLogSettings;
import io.streamwright.log.embedded.storage.MemoryLogStorage;
import io.streamwright.loop.Clock;
import io.streamwright.loop.ManualClock;
import io.streamwright.testing.FaultyLog;
import io.streamwright.testing.LogCall;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A worker reports a problem only if its instance still owned the task. The test plays the group's coordinator. */
final class OwnershipTest {
    @TempDir
    Path directory;

    private final ManualClock clock = new ManualClock();
    private final EmbeddedLog embedded =
            EmbeddedLog.byHand(new MemoryLogStorage("ownership"), EmbeddedLogSettings.DEFAULT, Clock.system());
    private final FaultyLog faults = new FaultyLog();
    private final List<String> processed = new ArrayList<>();
    private final Deque<Runnable> heldCalls = new ArrayDeque<>();
    private AppHarness harness;
    private SteppedApp app;
    private Runnable coordinator = () -> {};
    private boolean holdsCalls;
    private int memberSince;

    @BeforeEach
    void createTopics() {
        harness = new AppHarness(directory, new OnThisThread());
        harness.createTopic("in", 1);
        harness.createTopic("other", 1);
    }

    @AfterEach
    void close() {
        app.stop();
        harness.close();
        embedded.close();
    }

    @ParameterizedTest
    @EnumSource
    void problemOfAMember_isReportedAtOnce(Problem problem) {
        start();

        meet(problem);

        assertThat(app.takeFailure().orElseThrow()).hasMessageContaining(problem.message);
    }

    @ParameterizedTest
    @EnumSource
    void problemOfAnExpelledMember_isNeverReported(Problem problem) {
        start();
        coordinator = OwnershipTest::expelled;

        meet(problem);
        runFor(10 * Ownership.PATIENCE_MS);
        assertThat(app.takeFailure()).as("while it is out").isEmpty();

        rejoin();
        runFor(10 * Ownership.PATIENCE_MS);
        assertThat(app.takeFailure()).as("when it is back").isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void problemOfATaskFromBeforeTheMemberRejoined_isNotReported(Problem problem) {
        start();
        rejoin();

        meet(problem);
        runFor(10 * Ownership.PATIENCE_MS);

        assertThat(app.takeFailure()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void problemWhileTheGroupIsUnreachable_isReportedAfterAWhile(Problem problem) {
        start();
        coordinator = OwnershipTest::unreachable;

        meet(problem);
        assertThat(app.takeFailure()).isEmpty();
        assertThat(app.waitsMs()).isPositive();

        runFor(2 * Ownership.PATIENCE_MS + 2_000); // a gap is confirmed, and then the failure that it causes
        assertThat(app.takeFailure().orElseThrow()).hasMessageContaining(problem.message);
    }

    @Test
    void groupThatRefusesTheRequest_delaysNoFailure() {
        start();
        coordinator = () -> {
            throw new GroupAuthorizationException("refused");
        };

        meet(Problem.FAILING_RECORD);

        assertThat(app.takeFailure()).isPresent();
    }

    @Test
    void requestThatTimesOutDuringAPause_isRepeated() {
        start();
        coordinator = () -> {
            clock.advanceMs(10 * Ownership.PATIENCE_MS);
            coordinator = OwnershipTest::expelled;
            unreachable();
        };

        meet(Problem.FAILING_RECORD);
        runFor(Ownership.PATIENCE_MS);

        assertThat(app.takeFailure()).isEmpty();
    }

    @Test
    void resetPolicy_skipsOnlyForAMember() {
        start("consumer.auto.offset.reset", "earliest");
        coordinator = OwnershipTest::expelled;

        meet(Problem.PURGED_INPUT);
        runFor(Ownership.PATIENCE_MS);
        assertThat(processed).containsExactly("first");

        coordinator = () -> {};
        runFor(1_000);
        assertThat(processed).containsExactly("first", "kept");
    }

    @Test
    void requestInFlight_holdsUpNoOtherTask_andDecidesNoLaterFailure() {
        start();
        holdsCalls = true;
        meet(Problem.FAILING_RECORD);
        harness.write("other", "key", "second", "key", "poison");
        runFor(0);
        assertThat(processed).contains("second");

        heldCalls.remove().run();
        coordinator = OwnershipTest::expelled;
        holdsCalls = false;
        runFor(Ownership.PATIENCE_MS);

        assertThat(app.takeFailure().orElseThrow())
                .hasMessageContaining("task 0_0")
                .hasNoSuppressedExceptions();
    }

    private void start(String... settings) {
        var builder = new StreamsBuilder();
        builder.<String, String>stream("in").foreach(this::process);
        builder.<String, String>stream("other").foreach(this::process);
        EngineLog log = faults.wrap(embedded.client());
        app = new SteppedApp(
                builder.build(),
                new StreamsConfig(harness.settings(settings)),
                inGroup(log),
                directory.resolve("stepped"),
                clock);
        app.start();
        harness.write("in", "key", "first");
        runFor(0);
        assertThat(processed).containsExactly("first");
    }

    private void process(String key, String value) {
        if (value.equals("poison")) {
            throw new IllegalStateException("poison");
        }
        processed.add(value);
    }

    private void meet(Problem problem) {
        switch (problem) {
            case FAILING_RECORD -> harness.write("in", "key", "poison");
            case FAILING_POLL -> faults.at(LogCall.POLL).fail(() -> new TopicAuthorizationException("refused"));
            case PURGED_INPUT -> {
                var input = new TopicPartition("in", 0);
                harness.write("in", "key", "purged");
                harness.log()
                        .topics()
                        .deleteRecordsBefore(harness.log().topics().endOffsets(List.of(input)));
                harness.write("in", "key", "kept");
            }
        }
        runFor(0);
    }

    private void rejoin() {
        memberSince++;
        coordinator = () -> {};
    }

    private static void expelled() {
        throw new MemberExpelledException("app", "member");
    }

    private static void unreachable() {
        throw new TimeoutException("no coordinator");
    }

    private void runFor(long durationMs) {
        for (long endMs = clock.nowMs() + durationMs; ; clock.advanceMs(250)) {
            for (int round = 0; app.step(); round++) {
                assertThat(round).as("rounds without a wait").isLessThan(1_000);
            }
            if (clock.nowMs() >= endMs) {
                return;
            }
        }
    }

    private EngineLog inGroup(EngineLog log) {
        Executor calls = call -> {
            if (holdsCalls) {
                heldCalls.add(call);
            } else {
                call.run();
            }
        };
        return Reflection.newProxy(EngineLog.class, (proxy, method, arguments) -> {
            Object result = method.getName().equals("blockingCalls") ? calls : invoke(log, method, arguments);
            return result instanceof GroupMembership membership ? directed(membership) : result;
        });
    }

    private GroupMembership directed(GroupMembership membership) {
        return Reflection.newProxy(GroupMembership.class, (proxy, method, arguments) -> {
            if (method.getName().equals("confirm")) {
                coordinator.run();
            }
            return method.getName().equals("memberSince") ? memberSince : invoke(membership, method, arguments);
        });
    }

    private static Object invoke(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    private final class OnThisThread implements LogProvider {
        @Override
        public EngineLog open(String address, Map<String, ?> config) {
            return embedded.client();
        }
    }

    enum Problem {
        PURGED_INPUT("the records between are lost"),
        FAILING_RECORD("poison"),
        FAILING_POLL("cannot read its inputs");

        final String message;

        Problem(String message) {
            this.message = message;
        }
    }
}
