package io.streamwright.harness.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Test;

final class ConsoleConsumersTest {
    @Test
    void everyByte_isReadAsItWasPrinted() {
        byte[] all = new byte[256];
        for (int index = 0; index < all.length; index++) {
            all[index] = (byte) index;
        }
        assertThat(ConsoleConsumers.bytes(Bytes.wrap(all).toString())).isEqualTo(all);
        assertThat(Bytes.wrap(all).toString()).doesNotContain("\t", "\n");
    }
}
