package io.streamwright.savepoint;

import io.streamwright.log.LogRecord;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds keys in all stores by deserializing them. A key has another format if it fails before and after the deserializer reads a
 * <em>control</em>, which is another key. Any other failure may be an outage, and ends the search. Confined to one thread.
 */
final class ReadableKeys<K> implements KeyMatch {
    private static final Logger LOG = LoggerFactory.getLogger(ReadableKeys.class);
    private static final int MAX_CANDIDATES_PER_STORE = 8;

    private final Serde<K> serde;
    private final Predicate<? super K> isWanted;
    private final Set<String> reported = new HashSet<>();
    private @Nullable Control control;
    private int candidates;

    private record Control(StoreImage image, LogRecord row) {}

    ReadableKeys(Deserializer<K> deserializer, Predicate<? super K> isWanted, List<StoreImage> stores) {
        this.serde = new Serdes.WrapperSerde<>(null, deserializer);
        this.isWanted = isWanted;
        findControl(stores);
    }

    @Override
    public boolean matches(StoreImage image, LogRecord row) {
        return image.reading(
                row, () -> readUnlessForeign(image, row).filter(isWanted).isPresent());
    }

    private Optional<K> readUnlessForeign(StoreImage image, LogRecord row) {
        try {
            return read(image, row);
        } catch (RuntimeException failure) {
            if (image.hasPlainKey(row)) {
                return Optional.empty();
            }
            // A registry that is down fails only for the schemas that its client has not cached.
            if (control == null || (mayNeedServer(image, row) && mayNeedServer(control.image, control.row))) {
                throw failure;
            }
            var _ = read(control.image, control.row);
        }
        try {
            return read(image, row);
        } catch (RuntimeException foreign) {
            if (reported.add(image.name())) {
                LOG.warn("{} keeps the keys that the deserializer cannot read: {}", image.name(), foreign.toString());
            }
            return Optional.empty();
        }
    }

    private boolean mayNeedServer(StoreImage image, LogRecord row) {
        return image.keys(serde, row)
                .mayNeedServer(
                        Objects.requireNonNull(image.recordKeyOf(row)),
                        image.format().keyHeadersOf(row));
    }

    private void findControl(List<StoreImage> stores) {
        for (int index = 0; control == null && index < stores.size(); index++) {
            StoreImage image = stores.get(index);
            candidates = 0;
            image.forEachRow((row, _) -> {
                try {
                    if (control == null && candidates++ < MAX_CANDIDATES_PER_STORE) {
                        var _ = read(image, row);
                    }
                } catch (RuntimeException e) {
                    LOG.debug("a key of {} is no control", image.name(), e);
                }
            });
        }
    }

    private Optional<K> read(StoreImage image, LogRecord row) {
        Optional<K> key = Optional.ofNullable(image.recordKeyOf(row))
                .flatMap(stored -> Optional.ofNullable(
                        image.keys(serde, row).read(stored, image.format().keyHeadersOf(row))));
        if (key.isPresent()) {
            control = new Control(image, row);
        }
        return key;
    }
}
