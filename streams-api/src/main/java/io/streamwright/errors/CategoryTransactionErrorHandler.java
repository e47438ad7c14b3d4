package io.streamwright.errors;

import static io.streamwright.errors.TransactionErrorResponse.abortAndRewind;
import static io.streamwright.errors.TransactionErrorResponse.reinitialize;
import static io.streamwright.errors.TransactionErrorResponse.retry;
import static io.streamwright.errors.TransactionErrorResponse.shutdownClient;

import io.streamwright.errors.TransactionErrorResponse.Action;
import io.streamwright.errors.TransactionErrorResponse.Limit;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides about an error of a transaction by its category alone. Immutable.
 *
 * <p>This is the default {@code transaction.error.handler}. Its default rules are:
 *
 * <table>
 * <caption>Rules by default</caption>
 * <tr><th>category</th><th>response</th><th>at most</th><th>then</th></tr>
 * <tr><td>{@link ErrorCategory#PRODUCER_RETRIABLE}, {@link ErrorCategory#PRODUCER_REFRESH_RETRIABLE}</td>
 *     <td>{@link Action#RETRY}</td><td>no limit; after {@code task.timeout.ms} the error counts as
 *     {@link ErrorCategory#APPLICATION_RECOVERABLE}</td><td></td></tr>
 * <tr><td>{@link ErrorCategory#ABORTABLE}</td>
 *     <td>{@link Action#ABORT_AND_REWIND}</td><td>10</td><td>{@link Action#SHUTDOWN_CLIENT}</td></tr>
 * <tr><td>{@link ErrorCategory#APPLICATION_RECOVERABLE}</td>
 *     <td>{@link Action#REINITIALIZE}</td><td>10</td><td>{@link Action#SHUTDOWN_CLIENT}</td></tr>
 * <tr><td>{@link ErrorCategory#INVALID_CONFIGURATION}</td>
 *     <td>{@link Action#SHUTDOWN_CLIENT}</td><td></td><td></td></tr>
 * </table>
 *
 * <p>To override individual rules:
 *
 * <pre>{@code
 * CategoryTransactionErrorHandler.builder()
 *         .on(ErrorCategory.INVALID_CONFIGURATION, Rule.answer(reinitialize())
 *                 .backoff(Duration.ofSeconds(1), Duration.ofMinutes(1))
 *                 .atMost(60)
 *                 .then(shutdownApplication()))
 *         .build();
 * }</pre>
 */
public final class CategoryTransactionErrorHandler implements TransactionErrorHandler {

    private static final int ATTEMPTS_BY_DEFAULT = 10;

    private final Map<ErrorCategory, Rule> rules;

    /** Creates a handler with the default rules. */
    public CategoryTransactionErrorHandler() {
        this(rulesByDefault());
    }

    private CategoryTransactionErrorHandler(Map<ErrorCategory, Rule> rules) {
        this.rules = rules;
    }

    private static Map<ErrorCategory, Rule> rulesByDefault() {
        Map<ErrorCategory, Rule> rules = new EnumMap<>(ErrorCategory.class);
        for (ErrorCategory category : ErrorCategory.values()) {
            rules.put(category, ruleByDefault(category));
        }
        return rules;
    }

    private static Rule ruleByDefault(ErrorCategory category) {
        return switch (category) {
            case PRODUCER_RETRIABLE, PRODUCER_REFRESH_RETRIABLE -> Rule.answer(retry());
            case ABORTABLE -> Rule.answer(abortAndRewind()).atMost(ATTEMPTS_BY_DEFAULT);
            case APPLICATION_RECOVERABLE -> Rule.answer(reinitialize()).atMost(ATTEMPTS_BY_DEFAULT);
            case INVALID_CONFIGURATION -> Rule.answer(shutdownClient());
        };
    }

    /** Returns a builder that starts with the default rules. */
    public static Builder builder() {
        return new Builder();
    }

    @Override
    public TransactionErrorResponse handle(TransactionErrorContext context) {
        return rules.getOrDefault(context.category(), Rule.answer(shutdownClient()))
                .responseTo(context.attempt());
    }

    /**
     * Builds a handler by replacing the default rules of individual error categories. Use only on the thread that
     * creates it.
     */
    public static final class Builder {

        private final Map<ErrorCategory, Rule> rules = rulesByDefault();

        private Builder() {}

        /**
         * Replaces the rule of a category.
         *
         * @throws IllegalArgumentException if one of its responses is illegal for the category; the builder is
         *     unchanged
         */
        public Builder on(ErrorCategory category, Rule rule) {
            checkLegal(category, rule.first);
            checkLegal(category, rule.afterwards);
            rules.put(category, rule);
            return this;
        }

        private static void checkLegal(ErrorCategory category, TransactionErrorResponse response) {
            if (!response.isLegalFor(category)) {
                throw new IllegalArgumentException(
                        response.action() + " is not a legal response to an error of category " + category
                                + ". Legal responses: " + Action.legalFor(category));
            }
        }

        /** Makes the handler; rules that are set later do not change it. */
        public CategoryTransactionErrorHandler build() {
            return new CategoryTransactionErrorHandler(new EnumMap<>(rules));
        }
    }

    /** The response, attempt limit, backoff and fallback response for one error category. Immutable. */
    public static final class Rule {

        private static final long UNLIMITED = Long.MAX_VALUE;

        private final TransactionErrorResponse first;
        private final long attempts;
        private final @Nullable Backoff backoff;
        private final TransactionErrorResponse afterwards;

        private Rule(
                TransactionErrorResponse first,
                long attempts,
                @Nullable Backoff backoff,
                TransactionErrorResponse afterwards) {
            this.first = first;
            this.attempts = attempts;
            this.backoff = backoff;
            this.afterwards = afterwards;
        }

        /** Returns a rule that always gives this response, including its backoff. */
        public static Rule answer(TransactionErrorResponse response) {
            return new Rule(response, UNLIMITED, null, shutdownClient().with(Limit.EXCEEDED));
        }

        /**
         * Limits the attempts without a successful commit. Further failures get the response set by {@link #then}.
         *
         * @throws IllegalArgumentException if it is less than 1
         */
        public Rule atMost(int attempts) {
            if (attempts < 1) {
                throw new IllegalArgumentException("a rule must allow at least 1 attempt, got at most " + attempts);
            }
            return new Rule(first, attempts, backoff, afterwards);
        }

        /**
         * Replaces the response's backoff with one that doubles on each attempt, without jitter. Does not apply to
         * {@link #then}.
         *
         * @param first the initial backoff, 0 to 365 days
         * @param longest the maximum backoff, from {@code first} to 365 days
         * @throws IllegalArgumentException if one of them is outside of its range
         */
        public Rule backoff(Duration first, Duration longest) {
            return new Rule(this.first, attempts, new Backoff(first, longest), afterwards);
        }

        /**
         * Sets the response used once the {@link #atMost} limit, if any, is exceeded. It is always followed. Without it, the
         * response is {@link Action#SHUTDOWN_CLIENT}, unless the task finds a poison record or another way to go on: see
         * docs/errors/errors.md.
         */
        public Rule then(TransactionErrorResponse response) {
            return new Rule(first, attempts, backoff, response);
        }

        private TransactionErrorResponse responseTo(int attempt) {
            if (attempt > attempts) {
                return afterwards;
            }
            TransactionErrorResponse response = backoff == null ? first : first.withBackoff(backoff.of(attempt));
            return attempts == UNLIMITED ? response : response.with(Limit.WITHIN);
        }

        @Override
        public String toString() {
            String text = first + (backoff == null ? "" : ", " + backoff);
            return attempts == UNLIMITED ? text : text + ", at most " + attempts + " times, then " + afterwards;
        }
    }

    /** A wait that is doubled with each attempt, up to a longest one. */
    private record Backoff(Duration first, Duration longest) {
        Backoff {
            TransactionErrorResponse.checkBackoff(first);
            TransactionErrorResponse.checkBackoff(longest);
            if (longest.compareTo(first) < 0) {
                throw new IllegalArgumentException(
                        "the longest backoff, " + longest + ", is less than the first, " + first);
            }
        }

        Duration of(int attempt) {
            Duration backoff = first;
            for (int i = 1; i < attempt && backoff.compareTo(longest) < 0 && !backoff.isZero(); i++) {
                backoff = backoff.multipliedBy(2);
            }
            return backoff.compareTo(longest) < 0 ? backoff : longest;
        }

        @Override
        public String toString() {
            return "backoff " + first + " to " + longest;
        }
    }
}
