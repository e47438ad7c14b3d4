package io.streamwright.kstream;

/**
 * Settings of an operator that can be named.
 *
 * @param <T> the settings
 */
interface NamedOperation<T extends NamedOperation<T>> {

    /**
     * Names the operator.
     *
     * @param name the name of its processor node, or the name prefix if it has several nodes
     */
    T withName(String name);
}
