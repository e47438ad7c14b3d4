package io.streamwright.dsl.settings;

import static java.util.Objects.requireNonNull;

import io.streamwright.kstream.Branched;
import io.streamwright.kstream.KStream;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Gives the DSL read access to a {@link Branched}. */
public final class BranchedSettings<K extends @Nullable Object, V extends @Nullable Object> extends Branched<K, V> {

    public BranchedSettings(Branched<K, V> branched) {
        super(requireNonNull(branched, "branched cannot be null"));
    }

    /** Returns the default settings of a branch: no name, function or consumer. */
    public static <K extends @Nullable Object, V extends @Nullable Object> BranchedSettings<K, V> none() {
        return new BranchedSettings<>(new Nothing<>());
    }

    /** Returns the user-provided name, or null. */
    @Nullable
    public String name() {
        return name;
    }

    /** Passes the branch to the user's function or consumer, and returns the stream for the result map, if any. */
    public Optional<KStream<K, V>> handOver(KStream<K, V> branch) {
        if (chainFunction != null) {
            return Optional.ofNullable(chainFunction.apply(branch));
        }
        if (chainConsumer != null) {
            chainConsumer.accept(branch);
            return Optional.empty();
        }
        return Optional.of(branch);
    }

    private static final class Nothing<K extends @Nullable Object, V extends @Nullable Object> extends Branched<K, V> {
        Nothing() {
            super(null, null, null);
        }
    }
}
