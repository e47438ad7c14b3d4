package io.streamwright.runtime;

import io.streamwright.loop.Loops;
import io.streamwright.loop.Signal;
import io.streamwright.loop.SteppedLoop;
import io.streamwright.topology.Tracer;

/**
 * Hides committers and heartbeats from an instrumented producer. It would replace each record's context with a new trace, and report
 * changelog records and aborted ones as sent.
 */
record UntracedLoops(Loops loops, Tracer tracer) implements Loops {
    static Loops of(Loops loops, TaskDefinitions definitions) {
        return definitions
                .tracing()
                .<Loops>map(tracing -> new UntracedLoops(loops, tracing.tracer()))
                .orElse(loops);
    }

    @Override
    public void start(String name, SteppedLoop machine, Signal signal) {
        loops.start(name, new Untraced(machine, tracer), signal);
    }

    @Override
    public void close() {
        loops.close();
    }

    private record Untraced(SteppedLoop machine, Tracer tracer) implements SteppedLoop {
        @Override
        public long step(long nowMs) {
            long[] dueMs = new long[1];
            tracer.untraced(() -> dueMs[0] = machine.step(nowMs));
            return dueMs[0];
        }

        @Override
        public void reset(RuntimeException cause) {
            machine.reset(cause);
        }
    }
}
