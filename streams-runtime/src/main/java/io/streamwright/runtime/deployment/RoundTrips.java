package io.streamwright.runtime.deployment;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.base.Throwables;
import com.google.common.collect.Maps;
import io.streamwright.runtime.deployment.JsonFields.Field;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * Finds out how serdes read stored rows, by deserializing those and serializing them again.
 *
 * <p>A key must come back as the same bytes, or its row would not be found. A value may change, as it does when its schema
 * evolves. In JSON, a field is <em>ignored</em> if it does not come back and hiding it changes nothing, so aliases and
 * migrations count as reading it. An ignored field beside a new one is taken for a renamed one.
 *
 * <p>Confined to one thread.
 */
final class RoundTrips {
    /** Each takes a further round trip, and a map can have any number of fields. */
    private static final int MAX_PROBES_PER_VALUE = 16;

    /** The longest usual encoding of null, which is JSON's behind the prefix of a schema registry. */
    private static final int MAX_NULL_BYTES = 9;

    private final String topic;
    private final boolean hasHeaders;
    private final Map<String, Finding> findings = new TreeMap<>();
    private final Set<String> readFields = new HashSet<>();

    /** A difference in reading. It has the same {@code subject} at each start. */
    record Finding(String subject, String text, boolean isHarmful) {}

    RoundTrips(String topic, boolean hasHeaders) {
        this.topic = topic;
        this.hasHeaders = hasHeaders;
    }

    Collection<Finding> findings() {
        return Maps.filterKeys(findings, subject -> !readFields.contains(subject))
                .values();
    }

    void tryKey(Serde<?> serde, byte[] stored, Header[] headers) {
        attempt("keys", serde, stored, headers)
                .filter(again -> !Arrays.equals(again, stored))
                .ifPresent(again -> add(new Finding(
                        "keys",
                        "its key serde writes stored keys as other bytes, so their rows would not be found. Keep the former serde",
                        true)));
    }

    void tryValue(Serde<?> serde, byte[] stored, Header[] headers) {
        byte[] again = attempt("values", serde, stored, headers).orElse(stored);
        if (Arrays.equals(again, stored)) {
            return;
        }
        List<Field> before = JsonFields.in(stored);
        List<Field> after = JsonFields.in(again);
        List<Field> added = without(after, before);
        for (Field lost : without(before, after).stream()
                .filter(field -> !field.isBlank())
                .limit(MAX_PROBES_PER_VALUE)
                .toList()) {
            if (isIgnored(serde, JsonFields.hide(stored, lost), headers, again)) {
                add(ignored(lost, added));
            } else {
                readFields.add("field " + lost.path());
            }
        }
    }

    /** Returns the outermost fields that the others lack. */
    private static List<Field> without(List<Field> fields, List<Field> others) {
        Set<String> paths = others.stream().map(field -> field.path() + ".").collect(Collectors.toSet());
        return fields.stream()
                .filter(field -> !paths.contains(field.path() + ".")
                        && (field.parent().isEmpty() || paths.contains(field.parent())))
                .toList();
    }

    private static Finding ignored(Field lost, List<Field> added) {
        String subject = "field " + lost.path();
        String problem = "its value serde ignores the stored " + subject;
        List<String> successors = added.stream().map(Field::path).distinct().toList();
        return successors.isEmpty()
                ? new Finding(subject, problem + ", which each row loses at its next update", false)
                : new Finding(
                        subject,
                        problem + ", while " + successors
                                + " would start without a value. If it was renamed, read the former name too, as with @JsonAlias or JsonSerde.migrating, or rename it in a savepoint",
                        true);
    }

    private boolean isIgnored(Serde<?> serde, byte[] withoutField, Header[] headers, byte[] resultWithField) {
        try {
            return Arrays.equals(roundTrip(serde, withoutField, headers), resultWithField);
        } catch (Exception missesTheField) {
            return false;
        }
    }

    private Optional<byte[]> attempt(String subject, Serde<?> serde, byte[] stored, Header[] headers) {
        try {
            byte[] again = roundTrip(serde, stored, headers);
            // Some deserializers report a failure in this way. That of a key may be a stub.
            checkState(
                    again != null
                            || subject.equals("keys")
                            || stored.length <= MAX_NULL_BYTES
                            || serde.deserializer() == null,
                    "it returned null");
            return Optional.ofNullable(again);
        } catch (Throwable e) { // other languages throw checked exceptions undeclared, and errors for missing code
            Throwables.throwIfInstanceOf(e, VirtualMachineError.class);
            add(
                    Throwables.getCausalChain(e).stream().anyMatch(RoundTrips::saysNothingOfTheRow)
                            ? new Finding(
                                    "unchecked " + subject, "its stored " + subject + " cannot be checked: " + e, false)
                            : new Finding(
                                    subject,
                                    "its serde cannot read the stored " + subject + " (" + e
                                            + "). Keep the former serde, or convert the store in a savepoint",
                                    true));
            return Optional.empty();
        }
    }

    /** Returns whether a serde works in one direction only, or cannot reach its schema registry. */
    private static boolean saysNothingOfTheRow(Throwable error) {
        return error instanceof UnsupportedOperationException
                || error instanceof Error
                || error instanceof RetriableException
                || error.getClass().getName().startsWith("java.net.");
    }

    private <T> byte @Nullable [] roundTrip(Serde<T> serde, byte[] stored, Header[] logged) {
        Deserializer<T> reader = serde.deserializer();
        if (reader == null) {
            return null;
        }
        Headers headers = new RecordHeaders(logged);
        T read = hasHeaders
                ? reader.deserialize(topic, headers, stored.clone())
                : reader.deserialize(topic, stored.clone());
        if (read == null) {
            return null;
        }
        return hasHeaders
                ? serde.serializer().serialize(topic, headers, read)
                : serde.serializer().serialize(topic, read);
    }

    private void add(Finding finding) {
        findings.merge(finding.subject, finding, (first, next) -> first.isHarmful ? first : next);
    }
}
