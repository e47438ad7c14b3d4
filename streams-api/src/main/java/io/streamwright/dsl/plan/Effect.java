package io.streamwright.dsl.plan;

/** A stream operator's effect on records, which determines whether repartition steps can move across it. */
public enum Effect {
    /** Preserves key and value types: a downstream repartition step may move upstream of it. */
    NONE,
    /** May change the value type: repartition steps stay downstream. */
    CHANGES_VALUES,
    /** Changes keys: downstream operators need repartitioning, and may share one step. */
    CHANGES_KEYS,
    /** Merges streams: one downstream repartition step may serve all inputs. */
    MERGES,
    /** Has unknown effects: repartition steps are not moved. */
    OPAQUE
}
