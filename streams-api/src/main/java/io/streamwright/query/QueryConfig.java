package io.streamwright.query;

import java.util.Objects;
import org.apache.kafka.common.IsolationLevel;

/** Execution options that apply to all query types. */
public class QueryConfig {

    private final boolean collectExecutionInfo;
    private final IsolationLevel isolationLevel;

    /** Creates options with {@link IsolationLevel#READ_UNCOMMITTED}. */
    public QueryConfig(boolean collectExecutionInfo) {
        this(collectExecutionInfo, IsolationLevel.READ_UNCOMMITTED);
    }

    /**
     * Creates options.
     *
     * @param collectExecutionInfo whether to record execution details, see {@link QueryResult#getExecutionInfo}
     * @param isolationLevel the requested level (KIP-892); interactive queries see only committed data at either level
     */
    public QueryConfig(boolean collectExecutionInfo, IsolationLevel isolationLevel) {
        this.collectExecutionInfo = collectExecutionInfo;
        this.isolationLevel = Objects.requireNonNull(isolationLevel, "isolationLevel cannot be null");
    }

    /** Returns whether execution details are recorded. */
    public boolean isCollectExecutionInfo() {
        return collectExecutionInfo;
    }

    /** Returns the requested isolation level. */
    public IsolationLevel getIsolationLevel() {
        return isolationLevel;
    }
}
