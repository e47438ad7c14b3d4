package io.streamwright.runtime.query;

import java.util.concurrent.CompletableFuture;

/** Sends routed queries to other instances. Must be thread-safe. */
@FunctionalInterface
public interface QueryTransport {
    /** Sends a request to a {@code host:port} without blocking. */
    CompletableFuture<byte[]> send(String host, byte[] request);
}
