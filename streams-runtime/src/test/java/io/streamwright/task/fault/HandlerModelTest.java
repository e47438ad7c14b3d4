package io.streamwright.task.fault;

import static io.streamwright.errors.ErrorCategory.ABORTABLE;
import static io.streamwright.errors.TransactionErrorResponse.abortAndRewind;
import static io.streamwright.errors.TransactionErrorResponse.reinitialize;
import static io.streamwright.errors.TransactionErrorResponse.retry;
import static io.streamwright.errors.TransactionErrorResponse.shutdownClient;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.streamwright.StreamsBuilder;
import io.streamwright.errors.CategoryTransactionErrorHandler;
import io.streamwright.errors.CategoryTransactionErrorHandler.Rule;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.TransactionErrorHandler;
import io.streamwright.errors.TransactionErrorResponse;
import io.streamwright.kstream.KStream;
import io.streamwright.testing.LogCall;
import io.streamwright.testing.LongRuns;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.ConcurrentTransactionsException;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Draws a handler's rules and runs of errors, and compares each call of the handler and the outcome with a model. */
final class HandlerModelTest {
    @ParameterizedTest
    @ValueSource(strings = {"instance", "task"})
    void randomRulesAndErrors_handlerCallsAndOutputMatchTheModel(String transactionScope) {
        LongRuns.seeds(40, 3_000).forEach(seed -> new Trial(seed).check(transactionScope));
    }

    /** What the manual promises. It sees the errors as they are thrown, and the commits as a consumer does. */
    private static final class Model {
        final Map<ErrorCategory, Limit> limits = new EnumMap<>(ErrorCategory.class);
        final List<String> calls = new ArrayList<>();
        final Set<String> skipped = new HashSet<>();
        boolean hasStopped;

        private final Multiset<ErrorCategory> sinceCommit = HashMultiset.create();
        private final Multiset<ErrorCategory> ofLog = HashMultiset.create();
        private final Multiset<String> ofRecords = HashMultiset.create();
        private final Map<String, Boolean> probed = new HashMap<>();

        void failed(String record, ErrorCategory category, boolean isOfLog) {
            int own = 1 + (isOfLog ? ofLog.add(category, 1) : ofRecords.add(record + category, 1));
            int attempt = Math.max(1 + sinceCommit.add(category, 1), own);
            calls.add(category + " " + attempt);
            Limit limit = limits.get(category);
            if (attempt <= limit.atMost || limit.then == Then.REINITIALIZE) {
                return;
            }
            hasStopped = limit.then == Then.SHUT_DOWN || category != ABORTABLE;
            if (!hasStopped && probed.put(record, isOfLog) != null && own > limit.atMost) {
                skipped.add(record);
                sinceCommit.setCount(ABORTABLE, 0);
                ofLog.clear();
            }
        }

        void committed() {
            sinceCommit.clear();
            ofLog.clear();
            probed.values().removeIf(isOfLog -> isOfLog);
        }
    }

    private record Limit(int atMost, Then then) {}

    private enum Then {
        NOT_SET,
        SHUT_DOWN,
        REINITIALIZE
    }

    /** One seed: task 0_0 copies and counts its input and meets the errors, while task 1_0 copies another topic. */
    private static final class Trial {
        private final long seed;
        private final SplittableRandom random;
        private final List<String> input;
        private final Model model = new Model();
        private final List<String> calls = new ArrayList<>();
        private final List<String> output = new ArrayList<>();
        private final List<String> deadLetters = new ArrayList<>();
        private final Map<String, Queue<ErrorCategory>> ofUserCode = new HashMap<>();
        private SkippingApp app;
        private boolean isShared;

        Trial(long seed) {
            this.seed = seed;
            this.random = new SplittableRandom(seed);
            this.input = IntStream.range(0, random.nextInt(3, 20))
                    .mapToObj(String::valueOf)
                    .toList();
        }

        void check(String transactionScope) {
            Map<String, ?> settings =
                    Map.of("transaction.scope", transactionScope, "transaction.error.handler", drawHandler());
            try (var started = new SkippingApp(topology(), random.nextBoolean() ? "record" : "step", settings)) {
                app = started;
                drawErrors();

                Throwable failure = catchThrowable(this::run);

                readOutput();
                String trial = "-Dseed=" + seed + ", " + model.limits + ", " + failure;
                List<String> expected = input.stream()
                        .filter(record -> !model.skipped.contains(record))
                        .toList();
                assertThat(calls).as(trial).isEqualTo(model.calls);
                assertThat(failure != null).as(trial).isEqualTo(model.hasStopped);
                assertThat(output)
                        .as(trial)
                        .isEqualTo(model.hasStopped ? expected.subList(0, output.size()) : expected);
                assertThat(deadLetters).as(trial).doesNotHaveDuplicates().isSubsetOf(model.skipped);
                assertThat(valuesOf("counts").reduce("0", (earlier, later) -> later))
                        .as(trial)
                        .isEqualTo(String.valueOf(output.size()));
                if (!model.hasStopped) {
                    assertThat(deadLetters).as(trial).hasSameSizeAs(model.skipped);
                    assertThat(valuesOf("other-out")).as(trial).isEqualTo(input);
                }
            }
        }

        private StreamsBuilder topology() {
            var builder = new StreamsBuilder();
            KStream<String, String> in = builder.stream("in");
            in.to("out");
            in.groupByKey().count().toStream().mapValues(Object::toString).to("counts");
            in.foreach((key, record) -> {
                ErrorCategory category =
                        ofUserCode.getOrDefault(record, new ArrayDeque<>()).poll();
                if (category != null) {
                    failed(record, category, false);
                    throw category.exception("a passing error", null);
                }
            });
            builder.stream("other").to("other-out");
            return builder;
        }

        private TransactionErrorHandler drawHandler() {
            var builder = CategoryTransactionErrorHandler.builder();
            for (ErrorCategory category : ErrorCategory.values()) {
                var limit = new Limit(random.nextInt(1, 9), pick(List.of(Then.values())));
                model.limits.put(category, limit);
                TransactionErrorResponse response = pick(Stream.of(retry(), abortAndRewind(), reinitialize())
                        .filter(any -> any.isLegalFor(category))
                        .toList());
                Rule rule = Rule.answer(response.withBackoff(Duration.ZERO)).atMost(limit.atMost);
                builder.on(
                        category,
                        switch (limit.then) {
                            case NOT_SET -> rule;
                            case SHUT_DOWN -> rule.then(shutdownClient());
                            case REINITIALIZE -> rule.then(reinitialize());
                        });
            }
            TransactionErrorHandler rules = builder.build();
            return context -> {
                if (context.taskId().subtopology() == 1) {
                    return abortAndRewind();
                }
                calls.add(context.category() + " " + context.attempt());
                return rules.handle(context);
            };
        }

        private void drawErrors() {
            app.driver.faults().at(LogCall.COMMIT).always().run(() -> isShared = false);
            app.driver
                    .faults()
                    .at(LogCall.COMMIT)
                    .withRecord(sent -> sent.topic().equals("other-out"))
                    .always()
                    .run(() -> isShared = true);
            for (String record :
                    Stream.generate(() -> pick(input)).limit(3).distinct().toList()) {
                Queue<ErrorCategory> errors = new ArrayDeque<>();
                for (int left = random.nextInt(1, 9); left > 0; left--) {
                    errors.add(random.nextBoolean() ? ABORTABLE : pick(List.of(ErrorCategory.values())));
                }
                if (random.nextBoolean()) {
                    ofUserCode.put(record, errors);
                } else {
                    failCommits(record, errors);
                }
            }
        }

        private void failCommits(String record, Queue<ErrorCategory> errors) {
            app.driver
                    .faults()
                    .at(LogCall.COMMIT)
                    .withRecord(sent -> sent.topic().equals("out") && new String(sent.value(), UTF_8).equals(record))
                    .times(errors.size())
                    .fail(() -> {
                        ErrorCategory category = errors.remove();
                        if (category != ABORTABLE
                                || !isShared) { // the commits of a shared transaction are first sent apart
                            failed(record, category, true);
                        }
                        return errorOfLog(category);
                    });
        }

        private static RuntimeException errorOfLog(ErrorCategory category) {
            return switch (category) {
                case PRODUCER_RETRIABLE -> new ConcurrentTransactionsException("injected");
                case PRODUCER_REFRESH_RETRIABLE -> new NotCoordinatorException("injected");
                case ABORTABLE -> new TransactionAbortableException("injected");
                case APPLICATION_RECOVERABLE -> new ProducerFencedException("injected");
                case INVALID_CONFIGURATION -> new TransactionalIdAuthorizationException("injected");
            };
        }

        private void failed(String record, ErrorCategory category, boolean isOfLog) {
            if (readOutput()) {
                model.committed();
            }
            model.failed(record, category, isOfLog);
        }

        private void run() {
            if (random.nextBoolean()) {
                app.driver.commitByHand();
            }
            for (String record : input) {
                app.pipe("key=" + record);
                app.driver
                        .createInputTopic("other", new StringSerializer(), new StringSerializer())
                        .pipeInput(record);
            }
            app.driver.commit();
        }

        /** Returns whether a transaction has become visible. */
        private boolean readOutput() {
            boolean hasOutput = output.addAll(valuesOf("out").toList());
            return deadLetters.addAll(valuesOf("dead").toList()) || hasOutput;
        }

        private Stream<String> valuesOf(String topic) {
            return app.records(topic).stream().map(record -> record.value());
        }

        private <T> T pick(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }
    }
}
