package io.streamwright.log.kafka.access;

import io.streamwright.loop.Clock;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntConsumer;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.IllegalSaslStateException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;

/**
 * Checks before the first request that the brokers are reachable, and otherwise names the setting to fix.
 *
 * <p>Thread-safe: a race at worst repeats the check.
 */
public final class ConnectionCheck {
    private static final Duration DEFAULT_LIMIT = Duration.ofMinutes(1);
    private static final int ATTEMPT_MS = Math.toIntExact(Duration.ofSeconds(2).toMillis());

    /** The settings to check for each kind of authentication failure. */
    private static final Map<Class<? extends AuthenticationException>, String> SETTINGS = new LinkedHashMap<>();

    static {
        SETTINGS.put(SaslAuthenticationException.class, "user and password in sasl.jaas.config");
        SETTINGS.put(UnsupportedSaslMechanismException.class, "sasl.mechanism");
        SETTINGS.put(IllegalSaslStateException.class, "security.protocol, which is not that of the listener");
        SETTINGS.put(
                SslAuthenticationException.class,
                "ssl.truststore.location, which must hold the CA that signed the brokers' "
                        + "certificates, and ssl.keystore.location if brokers ask for one");
        SETTINGS.put(AuthenticationException.class, "the sasl and ssl settings");
    }

    private final String addresses;
    private final String protocol;
    private final Duration limit;
    private final IntConsumer request;
    private final Clock clock;
    // Volatile: shared by all calling threads.
    private volatile boolean made;

    /**
     * Creates the check without connecting.
     *
     * @param addresses comma-separated broker addresses
     * @param client the client's settings
     * @param request sends a request that needs no ACL, and waits up to the given milliseconds for the response
     */
    public ConnectionCheck(String addresses, Map<String, ?> client, IntConsumer request, Clock clock) {
        this.addresses = addresses;
        Object set = client.get(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG);
        this.protocol = set == null
                ? CommonClientConfigs.DEFAULT_SECURITY_PROTOCOL
                : String.valueOf(set).toUpperCase(Locale.ROOT);
        Object timeoutMs = client.get(CommonClientConfigs.DEFAULT_API_TIMEOUT_MS_CONFIG);
        this.limit = timeoutMs == null
                ? DEFAULT_LIMIT
                : Duration.ofMillis(Long.parseLong(String.valueOf(timeoutMs).trim()));
        this.request = request;
        this.clock = clock;
    }

    /**
     * Blocks until a broker has responded at least once. Brokers may be restarting, so this waits up to {@code
     * default.api.timeout.ms}.
     *
     * @throws InvalidConfigurationException if the security settings do not match the brokers'
     * @throws TimeoutException if no broker responds, which may be transient
     */
    public void ensure() {
        long startNanos = clock.nanoTime();
        while (!made) {
            try {
                request.accept(ATTEMPT_MS);
                made = true;
            } catch (AuthenticationException refused) {
                throw new InvalidConfigurationException(
                        "the brokers at " + addresses + " and this application do not accept each other: "
                                + reason(refused) + "; check " + setting(refused),
                        refused);
            } catch (TimeoutException silence) {
                String found = probeListeners();
                if (clock.nanoTime() - startNanos > limit.toNanos()) {
                    throw new TimeoutException("no broker responds: " + found + "; check bootstrap.servers", silence);
                }
            }
        }
    }

    private static String reason(AuthenticationException refused) {
        Throwable cause = refused.getCause();
        return refused.getMessage() + (cause == null ? "" : " (" + cause.getMessage() + ")");
    }

    private static String setting(AuthenticationException refused) {
        return SETTINGS.entrySet().stream()
                .filter(setting -> setting.getKey().isInstance(refused))
                .findFirst()
                .orElseThrow()
                .getValue();
    }

    /**
     * Connects to each bootstrap server, and returns text for an error message that says which ones are reachable.
     *
     * @throws InvalidConfigurationException if a broker uses a different security protocol
     */
    private String probeListeners() {
        List<String> found = new ArrayList<>();
        for (String address : addresses.split(",", -1)) {
            String server = address.trim();
            try {
                ListenerProbe probe = ListenerProbe.of(server);
                Optional<String> theirs = probe.protocol();
                // Probe twice: a broker that is shutting down also closes connections, but not twice in the same way.
                if (theirs.isPresent()
                        && !theirs.get().equals(protocol)
                        && probe.protocol().equals(theirs)) {
                    throw new InvalidConfigurationException("the broker at " + server + " speaks " + theirs.get()
                            + ", and this application " + protocol + ": set security.protocol=" + theirs.get());
                }
                found.add(server + " is open");
            } catch (IOException failure) {
                found.add(server + ": " + failure.getMessage());
            }
        }
        return String.join(", ", found);
    }
}
