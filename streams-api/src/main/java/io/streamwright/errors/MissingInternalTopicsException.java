package io.streamwright.errors;

import com.google.common.collect.ImmutableList;
import java.util.List;

/** Internal topics do not exist. Declared for ported code; never thrown by this library. */
public class MissingInternalTopicsException extends StreamsException {

    private static final long serialVersionUID = 1L;

    private final ImmutableList<String> topics;

    public MissingInternalTopicsException(String message, List<String> topics) {
        super(message);
        this.topics = ImmutableList.copyOf(topics);
    }

    /** Returns the missing topics. */
    public List<String> topics() {
        return topics;
    }
}
