package io.streamwright.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Ints;
import io.streamwright.log.LogRecord;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.topology.UndoLog;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Test;

final class OverlayKeysTest {
    private static final int KEYS = 50_000;

    private final Overlay overlay = new Overlay(() -> {}, TaskSetup.noSpills(), new UndoLog());

    @Test
    void taskWritesMeanwhile_searchesFindExactlyTheWrittenKeys() {
        var done = new AtomicInteger(-1);
        var writer = CompletableFuture.runAsync(() -> {
            for (int number = 0; number < KEYS; number++) {
                write(2 * number, number % 10_000 == 7 ? 70_000 : number % 40);
                write(2 * (number / 2), 60); // outgrows its room
                done.set(number);
            }
        });

        do {
            int number = done.get();
            if (number >= 0) {
                assertThat(isFound(2 * number)).isTrue();
                assertThat(isFound(2 * number + 1)).isFalse();
            }
        } while (!writer.isDone());

        writer.join();
        for (int number = 0; number < 2 * KEYS; number++) {
            assertThat(isFound(number)).isEqualTo(number % 2 == 0);
        }
    }

    @Test
    void overlayIsRecycledDuringASearch_searchReadsItsKeys() {
        write(1, 1);

        boolean isFound = overlay.keys().match(written -> {
            CompletableFuture.runAsync(overlay::recycle).join();
            return written.contains(key(1));
        });

        assertThat(isFound).isTrue();
        assertThat(overlay.keys().isDecided()).isTrue();
    }

    private void write(int number, int valueBytes) {
        overlay.put(key(number), new byte[valueBytes], 0, LogRecord.NO_HEADERS);
    }

    private boolean isFound(int number) {
        boolean byKey = overlay.keys().match(written -> written.contains(key(number)));
        KeyRange range = KeyRange.closed(key(number), key(number));
        assertThat(overlay.keys().match(written -> written.first(range) != null))
                .isEqualTo(byKey);
        return byKey;
    }

    private static Bytes key(int number) {
        return Bytes.wrap(Ints.toByteArray(number));
    }
}
