package io.streamwright;

import io.streamwright.settings.CommitLimits;
import io.streamwright.settings.Dialect;
import io.streamwright.settings.RawSettings;
import io.streamwright.settings.Strictness;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.ConfigException;

/** Reads the producer and consumer settings that the engine itself uses. */
record ClientSettings(Map<String, Object> settings) {

    /**
     * The default transaction timeout. It is lower than the producer's, because a dead task's open transaction blocks
     * read-committed consumers.
     */
    private static final int TRANSACTION_TIMEOUT_MS_DEFAULT = 10_000;

    /**
     * The cap on the commit interval when no transaction timeout is configured. The timeout is then derived from the
     * interval, and must stay well below the brokers' default limit of 15 minutes.
     */
    private static final long MAX_INTERVAL_WITHOUT_TIMEOUT_MS = 60_000;

    /**
     * Returns the commit interval, transaction timeout and uncommitted state limit for tasks. If no timeout is
     * configured, the interval is capped at a minute, and the timeout is twice the interval but at least 10 seconds.
     *
     * <p>If exactly-once is requested explicitly, an interval above the default timeout is rejected instead, as in
     * Kafka Streams.
     */
    CommitLimits commitLimits(long intervalMs, long uncommittedMaxBytes) {
        boolean hasTimeout = settings.containsKey(ProducerConfig.TRANSACTION_TIMEOUT_CONFIG)
                || settings.containsKey(StreamsConfig.PRODUCER_PREFIX + ProducerConfig.TRANSACTION_TIMEOUT_CONFIG);
        if (hasTimeout || (RawSettings.requestExactlyOnce(settings) && intervalMs > TRANSACTION_TIMEOUT_MS_DEFAULT)) {
            return limits(intervalMs, transactionTimeoutMs(), uncommittedMaxBytes);
        }
        long cappedMs = Math.min(intervalMs, MAX_INTERVAL_WITHOUT_TIMEOUT_MS);
        return limits(cappedMs, Math.max(TRANSACTION_TIMEOUT_MS_DEFAULT, 2 * cappedMs), uncommittedMaxBytes);
    }

    private CommitLimits limits(long givenMs, long timeoutMs, long uncommittedMaxBytes) {
        boolean isExactlyOnce = RawSettings.requestExactlyOnce(settings);
        long intervalMs = isExactlyOnce ? givenMs : Math.min(givenMs, Dialect.CURRENT.maxAtLeastOnceIntervalMs());
        try {
            return new CommitLimits(intervalMs, timeoutMs, uncommittedMaxBytes);
        } catch (ConfigException timeoutTooShort) {
            if (isExactlyOnce && timeoutMs < intervalMs) {
                throw timeoutTooShort;
            }
            Strictness.of(settings).reject(timeoutTooShort);
            return new CommitLimits(timeoutMs / 2, timeoutMs, uncommittedMaxBytes);
        }
    }

    private int transactionTimeoutMs() {
        return first(
                ProducerConfig.TRANSACTION_TIMEOUT_CONFIG,
                "a whole number from 1, in milliseconds",
                TRANSACTION_TIMEOUT_MS_DEFAULT,
                text -> {
                    int timeoutMs = Integer.parseInt(text);
                    if (timeoutMs < 1) {
                        throw new IllegalArgumentException("not positive: " + timeoutMs);
                    }
                    return timeoutMs;
                },
                StreamsConfig.PRODUCER_PREFIX);
    }

    AutoOffsetReset offsetReset() {
        return first(
                ConsumerConfig.AUTO_OFFSET_RESET_CONFIG,
                "earliest, latest, none, or by_duration: with an ISO-8601 duration such as PT1H",
                AutoOffsetReset.earliest(),
                text -> AutoOffsetReset.parse(text.toLowerCase(Locale.ROOT)),
                StreamsConfig.MAIN_CONSUMER_PREFIX,
                StreamsConfig.CONSUMER_PREFIX);
    }

    /**
     * Parses a client setting, looking for {@code name} under each of {@code prefixes} in turn and then without a
     * prefix.
     *
     * @param allowed describes the valid values, for the error message
     */
    private <T> T first(String name, String allowed, T defaultValue, Function<String, T> reader, String... prefixes) {
        String fullName = name;
        for (int i = prefixes.length - 1; i >= 0; i--) {
            fullName = settings.containsKey(prefixes[i] + name) ? prefixes[i] + name : fullName;
        }
        Object value = settings.get(fullName);
        if (value == null) {
            return defaultValue;
        }
        try {
            return reader.apply(value.toString().strip());
        } catch (IllegalArgumentException | DateTimeParseException e) {
            throw new ConfigException(
                    fullName + " = " + value + " is refused. Allowed: " + allowed + ". Leave it out for the default, "
                            + defaultValue.toString().toLowerCase(Locale.ROOT) + ".");
        }
    }
}
