package io.streamwright.log.client;

import java.util.function.LongSupplier;

/**
 * A measurement of a log, which an application publishes in the metric group {@code stream-log-metrics}.
 *
 * @param name the metric's name, such as {@code disk-used-bytes}
 * @param value called by any thread on each read, also after the client has closed; must not block
 */
public record LogGauge(String name, String description, LongSupplier value) {}
