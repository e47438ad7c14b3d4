package io.streamwright.state;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/** The endpoint that an instance advertises as {@code application.server}. The library does not listen on it. */
public class HostInfo {

    private static final Pattern ENDPOINT =
            Pattern.compile("(?:[a-zA-Z][a-zA-Z0-9+.-]*://)?(?:\\[([^\\]]+)\\]|([^:/\\[\\]]+)):(\\d{1,9})");
    private static final HostInfo UNAVAILABLE = new HostInfo("unavailable", -1);

    private final String host;
    private final int port;

    /** Creates an endpoint without validating the host or port. */
    public HostInfo(String host, int port) {
        this.host = host;
        this.port = port;
    }

    /**
     * Parses {@code host:port}, with an optional scheme. An IPv6 address must be in brackets.
     *
     * @return null if the argument is null or blank
     * @throws ConfigException if the endpoint is malformed
     */
    public static @Nullable HostInfo buildFromEndpoint(@Nullable String endPoint) {
        if (endPoint == null || endPoint.isBlank()) {
            return null;
        }
        Matcher parts = ENDPOINT.matcher(endPoint);
        if (!parts.matches()) {
            throw new ConfigException("Cannot read the address " + endPoint + ": give it as host:port.");
        }
        String host = parts.group(1) == null ? parts.group(2) : parts.group(1);
        return new HostInfo(host, Integer.parseInt(parts.group(3)));
    }

    /** Returns the placeholder for an unknown host. */
    public static HostInfo unavailable() {
        return UNAVAILABLE;
    }

    /** Returns the host. */
    public String host() {
        return host;
    }

    /** Returns the port. */
    public int port() {
        return port;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other || (other instanceof HostInfo that && port == that.port && host.equals(that.host));
    }

    @Override
    public int hashCode() {
        return 31 * host.hashCode() + port;
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
