package io.streamwright.shadow;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.common.primitives.Ints;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class FingerprintSortTest {
    @Test
    void moreRunsThanAreMergedAtOnce_returnsAllInOrder() throws IOException {
        List<Fingerprint> prints = IntStream.range(0, 1_000)
                .mapToObj(number -> Fingerprint.of(
                        Ints.toByteArray(number % 70),
                        Ints.toByteArray(number),
                        false,
                        new Fingerprint.Place(number % 2 == 0, Fingerprint.Age.RECENT, number % 3, number, -number)))
                .toList();
        try (var sort = new FingerprintSort(3)) {
            prints.forEach(sort::add);

            assertThat(ImmutableList.copyOf(sort.sorted()))
                    .isEqualTo(ImmutableList.sortedCopyOf(Fingerprint.ORDER, prints));
        }
    }
}
