package io.streamwright.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

final class OwnerTest {
    private static final int OWNERS = 20_000;

    @Test
    void twoThreadsClaimAtOnce_exactlyOneSucceeds() {
        AtomicReference<Owner> contested = new AtomicReference<>(new Owner("object"));
        Set<Owner> claimed = ConcurrentHashMap.newKeySet();
        Runnable claim = () -> {
            while (claimed.size() < OWNERS) {
                Owner owner = contested.get();
                if (catchThrowable(owner::check) == null) {
                    contested.set(new Owner("object"));
                    assertThat(claimed.add(owner)).as("first claim").isTrue();
                }
            }
        };

        CompletableFuture<Void> other = CompletableFuture.runAsync(claim);
        claim.run();
        other.join();
    }
}
