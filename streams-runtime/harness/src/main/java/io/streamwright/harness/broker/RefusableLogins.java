package io.streamwright.harness.broker;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.plain.PlainAuthenticateCallback;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.jspecify.annotations.Nullable;

/**
 * Runs in a broker, and stands for an identity service that can be down. It accepts the SASL/PLAIN login of any user, unless a directory has a file
 * with that user's name.
 */
public final class RefusableLogins implements AuthenticateCallbackHandler {
    private static final String PASSWORD = "a password";
    private static final String REFUSED = "refused";

    private @Nullable Path refused;

    /** Returns the settings of a listener whose sessions expire after 2 s, so that a refusal also reaches connected clients. */
    public static Map<String, String> brokerSettings(String listener, Path refused) {
        String prefix = "listener.name." + listener.toLowerCase(Locale.ROOT) + ".";
        return Map.of(
                prefix + "sasl.enabled.mechanisms",
                "PLAIN",
                prefix + "plain.sasl.jaas.config",
                PlainLoginModule.class.getName() + " required " + REFUSED + "=\"" + refused.toUri() + "\";",
                prefix + "plain.sasl.server.callback.handler.class",
                RefusableLogins.class.getName(),
                prefix + "plain.connections.max.reauth.ms",
                "2000");
    }

    /** Returns the settings with which a client logs in. */
    public static Map<String, String> clientSettings(String user) {
        return Map.of(
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                PlainLoginModule.class.getName() + " required username=\"" + user + "\" password=\"" + PASSWORD
                        + "\";");
    }

    @Override
    public void configure(Map<String, ?> settings, String mechanism, List<AppConfigurationEntry> entries) {
        refused = Path.of(URI.create(String.valueOf(entries.get(0).getOptions().get(REFUSED))));
    }

    @Override
    public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
        String user = "";
        for (Callback callback : callbacks) {
            if (callback instanceof NameCallback name) {
                user = name.getDefaultName();
            } else if (callback instanceof PlainAuthenticateCallback login) {
                login.authenticated(Arrays.equals(login.password(), PASSWORD.toCharArray())
                        && !Files.exists(Objects.requireNonNull(refused).resolve(user)));
            } else {
                throw new UnsupportedCallbackException(callback);
            }
        }
    }

    @Override
    public void close() {}
}
