package io.streamwright.change.replay;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import com.google.common.primitives.Longs;
import io.streamwright.log.client.DeadLetterHeaders;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;

/**
 * The header of a record that is being replayed. If it fails again, its new dead letter inherits the age of the first failure from it.
 * Pending calls store it. In earlier releases it had only the id.
 */
record ReplayMark(String id, long lastEdit, String aggregations) {
    static Optional<ReplayMark> in(Headers headers) {
        return Optional.ofNullable(headers.lastHeader(DeadLetterHeaders.REPLAY_MARK))
                .map(Header::value)
                .map(value -> Splitter.on(' ').splitToList(new String(value, UTF_8)))
                .map(fields -> new ReplayMark(
                        fields.getFirst(),
                        Objects.requireNonNullElse(Longs.tryParse(Iterables.get(fields, 1, "")), 0L),
                        Iterables.get(fields, 2, "")));
    }

    /** Returns the headers of a replay's record, with its mark. */
    static Header[] headersOf(Replay replay) {
        return new RecordHeaders(replay.record().headers())
                .remove(Replay.DERIVATION)
                .remove(Replay.CALLS)
                .remove(Replay.CALL)
                .add(
                        DeadLetterHeaders.REPLAY_MARK,
                        (replay.id() + " " + replay.lastEdit() + " " + replay.aggregations()).getBytes(UTF_8))
                .toArray();
    }
}
