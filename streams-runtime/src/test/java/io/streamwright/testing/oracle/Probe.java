package io.streamwright.testing.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.Topology;
import io.streamwright.TopologyDescription;
import io.streamwright.kstream.Named;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.testing.oracle.Batch.Event;
import io.streamwright.testing.oracle.Lineage.Trait;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Observes the time at one place in a topology, by writing its records and stream-time punctuations to the output.
 *
 * @param isOnTime whether no record may be further behind a punctuation than the disorder of the input
 */
record Probe(String name, boolean isOnTime) {
    private static final long INTERVAL_MS = 4;
    private static final long RECORD = 0;
    private static final long PUNCTUATION = 1;

    /** Takes all streams, since stream time also follows the other topics that the probe's task reads. */
    static Probe behind(RandomStreams.Node node, List<RandomStreams.Node> streams, Draft draft) {
        Lineage input = node.lineage();
        // A punctuation waits for no operator of its own task.
        boolean isOnTime = draft.keepsUpWithItsTask(input) && !input.is(Trait.HELD_IN_THIS_TASK);
        if (isOnTime) {
            boolean meetsAnotherTopic = input.is(Trait.HELD)
                    && streams.stream().anyMatch(other -> other.lineage().is(Trait.HELD_BESIDE_ANOTHER_TOPIC));
            draft.addWindow(meetsAnotherTopic ? input.with(Trait.HELD_BESIDE_ANOTHER_TOPIC) : input);
        }
        String name = draft.add("punctuation every " + INTERVAL_MS + " ms behind " + node.name());
        draft.write(name, node.stream().process(Observer::new, Named.as(name)));
        return new Probe(name, isOnTime);
    }

    /** Returns the topics that the probe's task reads, without the numbers in generated names. */
    List<String> inputs(Topology topology) {
        return topology.describe().subtopologies().stream()
                .map(TopologyDescription.Subtopology::nodes)
                .filter(nodes -> nodes.stream().anyMatch(node -> node.name().equals(name)))
                .flatMap(Set::stream)
                .flatMap(node ->
                        node instanceof TopologyDescription.Source source ? source.topicSet().stream() : Stream.empty())
                .map(topic -> topic.replaceAll("\\d{10}", ""))
                .sorted()
                .toList();
    }

    /** Checks the committed observations, whose keys are partitions. */
    void check(List<Event> observed, int disorderMs) {
        Map<String, Long> timeByPartition = new HashMap<>();
        for (Event event : observed) {
            long timeMs = timeByPartition.getOrDefault(event.key(), -1L);
            if (event.value() == PUNCTUATION) {
                assertThat(event.timestamp())
                        .as("punctuation of %s in partition %s", name, event.key())
                        .isGreaterThan(timeMs);
                timeByPartition.put(event.key(), event.timestamp());
            } else if (isOnTime) {
                assertThat(event.timestamp())
                        .as("record at %s in partition %s after a punctuation at %d", name, event.key(), timeMs)
                        .isGreaterThanOrEqualTo(timeMs - disorderMs);
            }
        }
    }

    /** Returns by partition the start of the interval in which the last punctuation ran. */
    static Map<String, Long> lastPunctuations(List<Event> observed) {
        Map<String, Long> last = new TreeMap<>();
        observed.stream()
                .filter(event -> event.value() == PUNCTUATION)
                .forEach(event -> last.put(event.key(), event.timestamp() / INTERVAL_MS * INTERVAL_MS));
        return last;
    }

    private static final class Observer extends ContextualProcessor<String, Long, String, Long> {
        @Override
        public void init(ProcessorContext<String, Long> context) {
            super.init(context);
            context.schedule(
                    Duration.ofMillis(INTERVAL_MS), PunctuationType.STREAM_TIME, timeMs -> write(PUNCTUATION, timeMs));
        }

        @Override
        public void process(Record<String, Long> record) {
            if (!Workload.isTick(record.key())) {
                write(RECORD, record.timestamp());
            }
        }

        private void write(long kind, long timestamp) {
            context().forward(new Record<>(String.valueOf(context().taskId().partition()), kind, timestamp));
        }
    }
}
