package io.streamwright;

/** The names of the task assignment settings, inherited by {@link StreamsConfig}. */
interface AssignmentSettingNames {

    /** The {@link GroupProtocol} (KIP-1071). Accepted but has no effect. Default classic. */
    String GROUP_PROTOCOL_CONFIG = "group.protocol";

    /** Default of {@link #GROUP_PROTOCOL_CONFIG}. */
    String DEFAULT_GROUP_PROTOCOL = "classic";

    /**
     * The class name of the {@link io.streamwright.processor.assignment.TaskAssignor} (KIP-924), also used for the
     * embedded log's single instance. Default {@link
     * io.streamwright.processor.assignment.assignors.HighAvailabilityTaskAssignor}.
     */
    String TASK_ASSIGNOR_CLASS_CONFIG = "task.assignor.class";

    /**
     * The number of standby replicas, which can take over a task without a full restore (KIP-441). Ignored by the
     * embedded log. Default 0.
     */
    String NUM_STANDBY_REPLICAS_CONFIG = "num.standby.replicas";

    /** The maximum number of concurrent warm-up replicas across all instances (KIP-441). Default 2. */
    String MAX_WARMUP_REPLICAS_CONFIG = "max.warmup.replicas";

    /** The maximum lag at which a replica may take over the active task (KIP-441). Records; default 10000. */
    String ACCEPTABLE_RECOVERY_LAG_CONFIG = "acceptable.recovery.lag";

    /**
     * The time until the next rebalance while tasks wait to move (KIP-441). A warm-up replica that catches up triggers
     * it sooner. Milliseconds; default 600000.
     */
    String PROBING_REBALANCE_INTERVAL_MS_CONFIG = "probing.rebalance.interval.ms";

    /**
     * The client tag keys across whose values standbys are spread (KIP-708); see {@link
     * StreamsConfig#CLIENT_TAG_PREFIX}. Default empty.
     */
    String RACK_AWARE_ASSIGNMENT_TAGS_CONFIG = "rack.aware.assignment.tags";

    /**
     * How racks count when tasks are assigned (KIP-925): {@link #RACK_AWARE_ASSIGNMENT_STRATEGY_NONE}, {@link
     * #RACK_AWARE_ASSIGNMENT_STRATEGY_MIN_TRAFFIC} or {@link #RACK_AWARE_ASSIGNMENT_STRATEGY_BALANCE_SUBTOPOLOGY}.
     * An instance's rack is {@code client.rack}. Text; default none.
     */
    String RACK_AWARE_ASSIGNMENT_STRATEGY_CONFIG = "rack.aware.assignment.strategy";

    /** What traffic between racks costs (KIP-925). Number; default: the assignor's. */
    String RACK_AWARE_ASSIGNMENT_TRAFFIC_COST_CONFIG = "rack.aware.assignment.traffic_cost";

    /** What it costs to move a task (KIP-925). Number; default: the assignor's. */
    String RACK_AWARE_ASSIGNMENT_NON_OVERLAP_COST_CONFIG = "rack.aware.assignment.non_overlap_cost";

    /** Disables rack-aware assignment. */
    String RACK_AWARE_ASSIGNMENT_STRATEGY_NONE = "none";

    /** Minimizes cross-rack traffic. */
    String RACK_AWARE_ASSIGNMENT_STRATEGY_MIN_TRAFFIC = "min_traffic";

    /** Minimizes cross-rack traffic while balancing the tasks of each sub-topology. */
    String RACK_AWARE_ASSIGNMENT_STRATEGY_BALANCE_SUBTOPOLOGY = "balance_subtopology";

    /** How many tags {@link #RACK_AWARE_ASSIGNMENT_TAGS_CONFIG} may name. */
    int MAX_RACK_AWARE_ASSIGNMENT_TAG_LIST_SIZE = 5;

    /** How many characters the key of a tag may have. */
    int MAX_RACK_AWARE_ASSIGNMENT_TAG_KEY_LENGTH = 20;

    /** How many characters the value of a tag may have. */
    int MAX_RACK_AWARE_ASSIGNMENT_TAG_VALUE_LENGTH = 30;
}
