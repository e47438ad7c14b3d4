package io.streamwright.query;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The base class of successful and failed query results. Not thread-safe. */
abstract class AbstractQueryResult<R> implements QueryResult<R> {
    private final List<String> executionInfo = new ArrayList<>();
    private @Nullable Position position;

    @Override
    public void addExecutionInfo(String message) {
        executionInfo.add(message);
    }

    @Override
    public void setPosition(Position newPosition) {
        this.position = newPosition;
    }

    @Override
    public boolean isFailure() {
        return !isSuccess();
    }

    @Override
    public List<String> getExecutionInfo() {
        return List.copyOf(executionInfo);
    }

    @Override
    public @Nullable Position getPosition() {
        return position;
    }
}
