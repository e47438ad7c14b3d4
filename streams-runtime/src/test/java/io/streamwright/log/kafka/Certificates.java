package io.streamwright.log.kafka;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A self-signed broker certificate, made by the JDK's {@code keytool}.
 *
 * @param keys the broker's keystore
 * @param trust a truststore with that certificate
 * @param otherTrust a truststore with an unrelated certificate
 */
record Certificates(Path keys, Path trust, Path otherTrust) {
    private static final String PASSWORD = "a password of stores";
    private static final long LIMIT_SECONDS = 30;

    static Certificates make(Path directory) {
        Path keys = directory.resolve("broker.p12");
        Path otherKeys = directory.resolve("other.p12");
        return new Certificates(
                makeKeys(keys), trust(keys, directory, "trust"), trust(makeKeys(otherKeys), directory, "other-trust"));
    }

    private static Path makeKeys(Path file) {
        keytool(
                file,
                "-genkeypair",
                "-alias",
                "broker",
                "-keyalg",
                "EC",
                "-dname",
                "CN=localhost",
                "-ext",
                "SAN=ip:127.0.0.1,dns:localhost",
                "-validity",
                "2");
        return file;
    }

    private static Path trust(Path keys, Path directory, String name) {
        Path certificate = directory.resolve(name + ".pem");
        keytool(keys, "-exportcert", "-alias", "broker", "-rfc", "-file", certificate.toString());
        Path trust = directory.resolve(name + ".p12");
        keytool(trust, "-importcert", "-alias", "broker", "-noprompt", "-file", certificate.toString());
        return trust;
    }

    private static void keytool(Path store, String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(List.of(arguments));
        command.addAll(List.of("-keystore", store.toString(), "-storetype", "PKCS12", "-storepass", PASSWORD));
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0) {
                throw new IllegalStateException("keytool failed: " + said);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        } catch (InterruptedException interrupt) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupt);
        }
    }

    Map<String, String> ofServer() {
        return Map.of(
                "ssl.keystore.location",
                keys.toString(),
                "ssl.keystore.type",
                "PKCS12",
                "ssl.keystore.password",
                PASSWORD);
    }

    Map<String, String> ofClient() {
        return trusting(trust);
    }

    Map<String, String> ofMistakenClient() {
        return trusting(otherTrust);
    }

    private static Map<String, String> trusting(Path store) {
        return Map.of(
                "ssl.truststore.location",
                store.toString(),
                "ssl.truststore.type",
                "PKCS12",
                "ssl.truststore.password",
                PASSWORD);
    }
}
