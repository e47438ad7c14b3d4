package io.streamwright.shadow;

import com.google.common.collect.ImmutableSortedSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * What the user has chosen for a switch.
 *
 * @param tables the outputs to correct
 * @param accepted the answers to refusals
 */
record SwitchOptions(Set<String> tables, Set<String> accepted, Consumer<String> progress) {
    SwitchOptions {
        tables = ImmutableSortedSet.copyOf(tables);
        accepted = Set.copyOf(accepted);
    }
}
