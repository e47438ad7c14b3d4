package io.streamwright.kstream;

import static java.util.Objects.requireNonNull;

import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The name and further processing of a branch of a {@linkplain KStream#split() split} stream. Immutable.
 *
 * @param <K> the keys
 * @param <V> the values
 */
public class Branched<K extends @Nullable Object, V extends @Nullable Object>
        implements NamedOperation<Branched<K, V>> {

    /** The branch's name, which is appended to the name of the split; null to use the branch's position instead. */
    protected final @Nullable String name;

    /** Transforms the branch before it is added to the map of branches. */
    protected final @Nullable Function<? super KStream<K, V>, ? extends @Nullable KStream<K, V>> chainFunction;

    /** Consumes the branch, which is then omitted from the map of branches. */
    protected final @Nullable Consumer<? super KStream<K, V>> chainConsumer;

    /**
     * Creates the options for a branch.
     *
     * @param name null to use the branch's number
     * @param chainFunction null for none
     * @param chainConsumer null for none; ignored if there is a function
     */
    protected Branched(
            @Nullable String name,
            @Nullable Function<? super KStream<K, V>, ? extends @Nullable KStream<K, V>> chainFunction,
            @Nullable Consumer<? super KStream<K, V>> chainConsumer) {
        this.name = name;
        this.chainFunction = chainFunction;
        this.chainConsumer = chainConsumer;
    }

    /** Copies settings. */
    protected Branched(Branched<K, V> branched) {
        this(branched.name, branched.chainFunction, branched.chainConsumer);
    }

    /** Names a branch, which is added unchanged to the map of branches. */
    public static <K extends @Nullable Object, V extends @Nullable Object> Branched<K, V> as(String name) {
        return new Branched<>(requireNonNull(name, "name cannot be null"), null, null);
    }

    /** Applies the function to the branch and adds the result, unless null, to the map of branches. */
    public static <K extends @Nullable Object, V extends @Nullable Object> Branched<K, V> withFunction(
            Function<? super KStream<K, V>, ? extends @Nullable KStream<K, V>> chain) {
        return new Branched<>(null, requireNonNull(chain, "chain function cannot be null"), null);
    }

    /** Passes the branch to the consumer and omits it from the map of branches. */
    public static <K extends @Nullable Object, V extends @Nullable Object> Branched<K, V> withConsumer(
            Consumer<KStream<K, V>> chain) {
        return new Branched<>(null, null, requireNonNull(chain, "chain consumer cannot be null"));
    }

    /** Applies the function to a named branch and adds the result, unless null, to the map of branches. */
    public static <K extends @Nullable Object, V extends @Nullable Object> Branched<K, V> withFunction(
            Function<? super KStream<K, V>, ? extends @Nullable KStream<K, V>> chain, @Nullable String name) {
        return new Branched<>(name, requireNonNull(chain, "chain function cannot be null"), null);
    }

    /** Passes a named branch to the consumer and omits it from the map of branches. */
    public static <K extends @Nullable Object, V extends @Nullable Object> Branched<K, V> withConsumer(
            Consumer<? super KStream<K, V>> chain, @Nullable String name) {
        return new Branched<>(name, null, requireNonNull(chain, "chain consumer cannot be null"));
    }

    /** Returns a copy with the given name. */
    @Override
    public Branched<K, V> withName(String name) {
        return new Branched<>(requireNonNull(name, "name cannot be null"), chainFunction, chainConsumer);
    }
}
