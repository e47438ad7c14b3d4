package io.streamwright.savepoint;

import io.streamwright.control.EditMarks;
import io.streamwright.log.LogRecord;
import io.streamwright.rows.StoredSerde;
import java.util.Objects;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.Serializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notes the keys that a deletion finds in the {@link EditMarks}. Confined to one thread. */
final class MarkedKeys implements KeyMatch {
    private static final Logger LOG = LoggerFactory.getLogger(MarkedKeys.class);

    private final KeyMatch wanted;
    private final EditMarks.Draft marks;
    private final String place;
    private boolean hasSeenAny;

    MarkedKeys(KeyMatch wanted, EditMarks.Draft marks, String place) {
        this.wanted = wanted;
        this.marks = marks;
        this.place = place;
    }

    @Override
    public boolean matches(StoreImage image, LogRecord row) {
        boolean matches = wanted.matches(image, row);
        if (matches) {
            marks.replaced(place, Objects.requireNonNull(image.recordKeyOf(row)), !image.hasPlainKey(row));
            hasSeenAny = true;
        }
        return matches;
    }

    /** Marks a key that has no row, perhaps because its only record was skipped. */
    <K> void markIfUnseen(K key, Serializer<K> serializer, String topic) {
        if (hasSeenAny) {
            return;
        }
        try {
            marks.replaced(
                    place,
                    serializer.serialize(topic, new RecordHeaders(), key),
                    !StoreImage.isPlain(StoredSerde.typeOf(new Serdes.WrapperSerde<>(serializer, null))));
        } catch (RuntimeException failure) { // the deletion itself has not needed the serializer
            LOG.warn(
                    "the deleted key cannot be serialized for topic {}, so a replay of its dead letters would bring it back: {}",
                    topic,
                    failure.toString());
        }
    }
}
