package io.streamwright.metrics;

/** An operator and one reason for which it drops records. */
public record DropSite(String node, String reason) {}
