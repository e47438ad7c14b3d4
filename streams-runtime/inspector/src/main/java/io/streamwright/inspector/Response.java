package io.streamwright.inspector;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashMap;
import java.util.Map;

/** A complete HTTP response. */
record Response(int status, Map<String, String> headers, byte[] body) {
    static Response of(String contentType, byte[] body) {
        return new Response(200, Map.of("Content-Type", contentType), body);
    }

    static Response text(String text) {
        return of("text/plain; charset=utf-8", text.getBytes(UTF_8));
    }

    static Response json(Object value) {
        return json(200, value);
    }

    static Response json(int status, Object value) {
        return new Response(status, Map.of("Content-Type", "application/json"), Json.write(value));
    }

    static Response error(int status, String message) {
        return json(status, Map.of("error", message));
    }

    Response with(String header, String value) {
        Map<String, String> all = new HashMap<>(headers);
        all.put(header, value);
        return new Response(status, all, body);
    }
}
