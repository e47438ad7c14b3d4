package io.streamwright.dsl.plan;

/** A stream operator's effect on records, which determines whether the optimizer can move a repartition across it. */
public enum Effect {
    /** Preserves key and value types: a downstream repartition may move upstream of the operator. */
    NONE,
    /** May change the value type: repartitions stay downstream of the operator. */
    CHANGES_VALUES,
    /** Changes keys: downstream joins and aggregations need repartitioning, and may share one repartition topic. */
    CHANGES_KEYS,
    /** Merges streams: one downstream repartition topic may serve all inputs. */
    MERGES,
    /** Has unknown effects: repartitions are not moved across the operator. */
    OPAQUE
}
