package io.streamwright.runtime.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.loop.Clock;
import io.streamwright.runtime.query.RoutedCall.Route;
import io.streamwright.store.query.KeyEntry;
import io.streamwright.store.query.KeyRead;
import java.io.IOException;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class RoutedCallTest {
    private static final List<KeyEntry> ENTRIES = List.of(new KeyEntry(new byte[] {7}, 1, 2));
    private static final Route SERVING = Route.local(() -> KeyResponse.served(ENTRIES));

    private final CompletableFuture<KeyResponse> silence = new CompletableFuture<>();
    private final Route frozen = new Route("frozen", () -> silence);

    private static List<KeyEntry> run(long timeoutMs, Supplier<List<Route>> routes) {
        return new RoutedCall("counts", routes, Clock.system()).run(timeoutMs);
    }

    @Test
    void taskMovesFromAFrozenInstance_queryFollowsAndCancelsItsRequest() {
        Iterator<Route> owners = List.of(frozen, Route.none("moving"), SERVING).iterator();
        assertThat(run(60_000, () -> List.of(owners.next()))).isEqualTo(ENTRIES);
        assertThat(silence).isCancelled();
    }

    @Test
    void activeTaskIsSilent_standbyServes() {
        assertThat(run(60_000, () -> List.of(frozen, SERVING))).isEqualTo(ENTRIES);
    }

    @Test
    void connectionFailsOnce_isRetried() {
        silence.completeExceptionally(new IOException("reset"));
        var responses = List.of(silence, SERVING.send().get()).iterator();
        assertThat(run(60_000, () -> List.of(new Route("peer", responses::next))))
                .isEqualTo(ENTRIES);
    }

    @Test
    void noInstanceServes_timeoutHasEachReason() {
        assertThatThrownBy(() -> run(20, () -> List.of(Route.local(() -> KeyResponse.unavailable("lags")), frozen)))
                .isInstanceOf(org.apache.kafka.common.errors.TimeoutException.class)
                .hasMessageEndingWith("store counts within 20 ms. This instance: lags; frozen: no response");
    }

    @Test
    void firstVersionOfTheFormat_isStillWrittenAndAnyCutIsRefused() {
        byte[] request = QueryFormat.write(
                new KeyRequest("s", 1, 2, 3, new KeyRead(KeyRead.Kind.VALUE, new byte[] {9}, 4, 5), false));
        assertThat(request)
                .asHexString()
                .isEqualTo("0001" + "0000000173" + "0000000100000002" + "0000000000000003" + "0000000556414C5545"
                        + "0000000109" + "00000000000000040000000000000005");
        assertThat(QueryFormat.write(KeyResponse.served(ENTRIES)))
                .asHexString()
                .isEqualTo("0001" + "00000006534552564544" + "00000001" + "0000000107"
                        + "00000000000000010000000000000002" + "00000000");
        for (int length = 0; length < request.length; length++) {
            byte[] cut = Arrays.copyOf(request, length);
            assertThatThrownBy(() -> QueryFormat.readRequest(cut)).hasMessageContaining("malformed");
        }
    }
}
