package io.streamwright.inspector;

import static io.streamwright.StreamsConfig.INSPECT_ALLOWED_HOSTS_CONFIG;
import static io.streamwright.StreamsConfig.INSPECT_LISTEN_CONFIG;
import static io.streamwright.StreamsConfig.INSPECT_TOKEN_CONFIG;
import static io.streamwright.StreamsConfig.QUERY_SECRET_CONFIG;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toUnmodifiableSet;

import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import com.sun.net.httpserver.Headers;
import io.streamwright.StreamsConfig;
import java.net.InetSocketAddress;
import java.net.URI;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;

/**
 * Decides which requests are served: small reads, addressed to this server, with the token if one is set.
 *
 * <p>The {@code Host} check stops DNS rebinding, by which a web page points its own name at the inspector's address and
 * then reads it through a visitor's browser.
 *
 * <p>The JDK's server closes the connection before this check if the URL and headers exceed 380 KiB together, or there
 * are more than 200 header names. Its limits are the system properties {@code sun.net.httpserver.maxReqHeaderSize} and
 * {@code sun.net.httpserver.maxReqHeaders}. They apply to the whole JVM, so the inspector does not change them.
 */
final class Admission {
    private static final int MAX_TARGET_CHARS = 8 << 10;
    private static final int MAX_HEADER_CHARS = 32 << 10;

    private final boolean isLoopback;
    private final Set<String> hostNames;
    private final Optional<byte[]> token;

    /** Whether peers use the port. They may do so through a proxy, so that even a loopback address is not private. */
    private final boolean servesPeers;

    private Admission(boolean isLoopback, Set<String> hostNames, Optional<byte[]> token, boolean servesPeers) {
        this.isLoopback = isLoopback;
        this.hostNames = hostNames;
        this.token = token;
        this.servesPeers = servesPeers;
    }

    /**
     * Returns the rules for a server on the given address.
     *
     * @throws ConfigException if other machines can reach the address and neither a token nor {@code query.secret} is set
     */
    static Admission of(InetSocketAddress address, StreamsConfig config) {
        boolean isLoopback = address.getAddress().isLoopbackAddress();
        Optional<byte[]> token = Optional.ofNullable(config.getPassword(INSPECT_TOKEN_CONFIG))
                .map(Password::value)
                .filter(value -> !value.isBlank())
                .map(value -> value.strip().getBytes(UTF_8));
        boolean servesPeers = config.getPassword(QUERY_SECRET_CONFIG) != null;
        if (!isLoopback && token.isEmpty() && !servesPeers) {
            throw new ConfigException(INSPECT_LISTEN_CONFIG + "=" + config.getString(INSPECT_LISTEN_CONFIG)
                    + " can be reached from other machines: set " + INSPECT_TOKEN_CONFIG + ", or listen on 127.0.0.1");
        }
        Set<String> hostNames = Stream.concat(
                        Stream.of("localhost", address.getHostString()),
                        config.getList(INSPECT_ALLOWED_HOSTS_CONFIG).stream())
                .flatMap(name -> hostOf(name).stream())
                .collect(toUnmodifiableSet());
        return new Admission(isLoopback, hostNames, token, servesPeers);
    }

    /** Throws an {@link HttpError} with a 4xx status unless the request may be served. */
    void check(String method, URI target, Headers headers) {
        checkSize(target, headers);
        checkHost(target, headers.getOrDefault("Host", List.of()));
        if (!method.equals("GET") && !method.equals("HEAD")) {
            throw new HttpError(405, "the inspector is read-only: use GET");
        }
        if (headers.containsKey("Transfer-Encoding")
                || !headers.getOrDefault("Content-Length", List.of()).stream().allMatch("0"::equals)) {
            throw new HttpError(413, "a request cannot have a body");
        }
        if (Routes.HEALTH_CHECKS.contains(target.getPath())) {
            return;
        }
        if (servesPeers && token.isEmpty()) {
            throw new HttpError(
                    403,
                    "with " + QUERY_SECRET_CONFIG + ", the inspector's pages and metrics are off until "
                            + INSPECT_TOKEN_CONFIG + " is set");
        }
        if (!hasToken(headers)) {
            throw new HttpError(
                    401, "send " + INSPECT_TOKEN_CONFIG + " as a bearer token, or as the password of any user name");
        }
    }

    private static void checkSize(URI target, Headers headers) {
        if (target.toString().length() > MAX_TARGET_CHARS) {
            throw new HttpError(414, "the URL is longer than " + MAX_TARGET_CHARS + " characters");
        }
        int headerChars = headers.entrySet().stream()
                .flatMap(header -> Stream.concat(Stream.of(header.getKey()), header.getValue().stream()))
                .mapToInt(String::length)
                .sum();
        if (headerChars > MAX_HEADER_CHARS) {
            throw new HttpError(431, "the headers are longer than " + MAX_HEADER_CHARS + " characters");
        }
    }

    private void checkHost(URI target, List<String> hosts) {
        if (hosts.size() != 1 || target.getRawAuthority() != null) {
            throw new HttpError(400, "a request needs a path and one Host header");
        }
        if (hostOf(hosts.getFirst()).filter(this::isOwn).isEmpty()) {
            throw new HttpError(
                    403,
                    "the Host header names another server; if it is this one, add the name to "
                            + INSPECT_ALLOWED_HOSTS_CONFIG);
        }
    }

    /** Drops the port, which a tunnel or container may have changed; empty if the text is malformed. */
    private static Optional<String> hostOf(String hostAndPort) {
        try {
            return Optional.of(HostAndPort.fromString(hostAndPort).getHost().toLowerCase(Locale.ROOT));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    /** An IP address cannot be rebound, and a server behind NAT does not know all of its own. */
    private boolean isOwn(String host) {
        return hostNames.contains(host)
                || (InetAddresses.isInetAddress(host)
                        && (!isLoopback || InetAddresses.forString(host).isLoopbackAddress()));
    }

    private boolean hasToken(Headers headers) {
        return token.isEmpty()
                || Optional.ofNullable(headers.getFirst("Authorization"))
                        .flatMap(Admission::credential)
                        .filter(given -> MessageDigest.isEqual(given.getBytes(UTF_8), token.get()))
                        .isPresent();
    }

    /** Returns the token of the Bearer scheme or the password of the Basic scheme. */
    private static Optional<String> credential(String authorization) {
        int space = authorization.indexOf(' ');
        String value = authorization.substring(space + 1).strip();
        return switch (authorization.substring(0, space + 1).toLowerCase(Locale.ROOT)) {
            case "bearer " -> Optional.of(value);
            case "basic " -> password(value);
            default -> Optional.empty();
        };
    }

    private static Optional<String> password(String base64) {
        try {
            String userAndPassword = new String(Base64.getDecoder().decode(base64), UTF_8);
            return Optional.of(userAndPassword.substring(userAndPassword.indexOf(':') + 1));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }
}
