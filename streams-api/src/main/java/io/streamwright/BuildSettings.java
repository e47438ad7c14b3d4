package io.streamwright;

import com.google.common.collect.Sets;
import io.streamwright.dsl.rewrite.Optimization;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the settings that a topology needs when it is built, and that only its application was given. */
final class BuildSettings {
    private static final String TO_CONSTRUCTOR =
            "pass it in a TopologyConfig to the constructor of StreamsBuilder or Topology";
    private static final String TO_BUILD = "pass the settings to StreamsBuilder.build as well";

    private BuildSettings() {}

    /**
     * Returns a warning for each such setting.
     *
     * @param builtWith null if the topology has no settings of its own
     * @param optimized the optimizations that were applied; null if no {@link StreamsBuilder} has built the topology
     */
    static List<String> warnings(
            StreamsConfig application, @Nullable TopologyConfig builtWith, @Nullable Set<Optimization> optimized) {
        List<String> warnings = new ArrayList<>();
        String wrapper = StreamsConfig.PROCESSOR_WRAPPER_CLASS_CONFIG;
        Class<?> wanted = application.getClass(wrapper);
        if (wanted != null && (builtWith == null || !wanted.equals(builtWith.getClass(wrapper)))) {
            warnings.add(IgnoredSettings.warning(wrapper, TO_CONSTRUCTOR));
        }
        if (optimized == null) {
            return warnings;
        }
        if (application.getString(StoreSettings.DEFAULT_DSL_STORE).equals(StoreSettings.IN_MEMORY)
                && !application.originals().containsKey(StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG)
                && (builtWith == null || builtWith.resolveDslStoreSuppliers().isEmpty())) {
            warnings.add(IgnoredSettings.warning(
                    StoreSettings.DEFAULT_DSL_STORE, "set dsl.store.suppliers.class, or " + TO_CONSTRUCTOR));
        }
        Set<Optimization> missing =
                new HashSet<>(Sets.difference(Optimizations.of(application.originals()), optimized));
        if (missing.remove(Optimization.COMBINE_COUNTS)) {
            warnings.add(IgnoredSettings.warning(StreamsConfig.DSL_COMBINE_COUNTS_CONFIG, TO_BUILD));
        }
        if (!missing.isEmpty()) {
            warnings.add(IgnoredSettings.warning(
                    StreamsConfig.TOPOLOGY_OPTIMIZATION_CONFIG,
                    TO_BUILD + ". For an application that has run, that changes its internal topics"));
        }
        return warnings;
    }
}
