package io.streamwright.inspector;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.apache.kafka.common.config.types.Password;

/**
 * Proves that a message of a routed query comes from a holder of {@code query.secret}, which itself is never sent: a
 * peer's address may have passed to another program.
 *
 * <p>A signature is the HMAC-SHA256 of the application id, the direction, a context and the message. A request's context
 * is a nonce, and a response's is the request's signature, so no earlier response passes for a new one. Thread-safe.
 */
final class QuerySignatures {
    static final String NONCE_HEADER = "Query-Nonce";
    static final String SIGNATURE_HEADER = "Query-Signature";

    private static final String ALGORITHM = "HmacSHA256";

    private final SecretKeySpec key;
    private final String applicationId;

    QuerySignatures(Password secret, String applicationId) {
        this.key = new SecretKeySpec(secret.value().getBytes(UTF_8), ALGORITHM);
        this.applicationId = applicationId;
    }

    String ofRequest(String nonce, byte[] request) {
        return sign("request", nonce, request);
    }

    String ofResponse(String requestSignature, byte[] response) {
        return sign("response", requestSignature, response);
    }

    private String sign(String direction, String context, byte[] message) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            mac.update((applicationId + " " + direction + " " + context.length() + " " + context).getBytes(UTF_8));
            return Base64.getEncoder().encodeToString(mac.doFinal(message));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM cannot compute " + ALGORITHM, e);
        }
    }

    /** Compares in constant time. */
    static boolean match(String expected, String given) {
        return MessageDigest.isEqual(expected.getBytes(UTF_8), given.getBytes(UTF_8));
    }
}
