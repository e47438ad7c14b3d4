package io.streamwright.topology;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.header.internals.RecordHeaders;

/**
 * An internal topic whose records are written to transactional sinks.
 *
 * <p>If several sinks share it, each record has a header {@value #HEADER}: the name of its sink, a slash, and the
 * partition of the task that produced it, in UTF-8. Keys and values are serialized as for the sink's own topic.
 *
 * @param name without the application id and the suffix
 * @param refilled the names of the sinks that get all their rows again when their target is replaced
 * @param after the sinks whose own topics get no more records, and must be written to their ends before this one
 */
public record SinkTopic(String name, List<SinkDefinition<?, ?>> sinks, Set<String> refilled, List<String> after) {
    public static final String HEADER = "streamwright.sink";

    private static final String SHARED_WRITER = "-shared-writer";

    public SinkTopic {
        sinks = List.copyOf(sinks);
        refilled = Set.copyOf(refilled);
        after = List.copyOf(after);
    }

    public boolean isShared() {
        return sinks.size() > 1;
    }

    /** Returns the full name of a sink's own topic, given the full name of this one. */
    public String ownTopicOf(String sink, String fullName) {
        int prefixLength = fullName.length() - name.length() - SinkDefinition.TOPIC_SUFFIX.length();
        return fullName.substring(0, prefixLength) + sink + SinkDefinition.TOPIC_SUFFIX;
    }

    /** Returns the name of the node that writes a sink's records to a shared topic. */
    public static String sharedWriterOf(String sink) {
        return sink + SHARED_WRITER;
    }

    public static boolean isSharedWriter(String node) {
        return node.endsWith(SHARED_WRITER);
    }

    public static Header header(String sink, int taskPartition) {
        return new RecordHeader(HEADER, (sink + "/" + taskPartition).getBytes(UTF_8));
    }

    public static String sinkOf(Header header) {
        String text = new String(header.value(), UTF_8);
        return text.substring(0, text.lastIndexOf('/'));
    }

    /** Returns the sink that the headers of a record name; empty unless its topic is shared. */
    public static Optional<String> sinkIn(Header[] headers) {
        return Optional.ofNullable(new RecordHeaders(headers).lastHeader(HEADER))
                .filter(header -> header.value() != null && Bytes.contains(header.value(), (byte) '/'))
                .map(SinkTopic::sinkOf);
    }

    public static int taskPartitionOf(Header header) {
        String text = new String(header.value(), UTF_8);
        return Integer.parseInt(text.substring(text.lastIndexOf('/') + 1));
    }
}
