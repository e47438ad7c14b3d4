package io.streamwright.examples.handlers;

/** A task's next input offset, with the count in its store. */
record Position(long offset, long count) {
    @Override
    public String toString() {
        return offset + " / " + count;
    }
}
