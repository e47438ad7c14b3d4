package io.streamwright.testing.oracle;

import com.google.common.collect.Sets;
import io.streamwright.runtime.SimulatedApp;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** The warnings that name an output. Each covers a key only until that key gets another record. */
final class OutputNotices {
    private final SimulatedApp app;
    private final Tally tally;
    private final List<Notice> notices = new ArrayList<>();

    private record Notice(Excuse kind, String topic, long endOffset) {}

    OutputNotices(SimulatedApp app, Tally tally) {
        this.app = app;
        this.tally = tally;
    }

    void hear(Excuse kind, Set<String> subjects) {
        for (String topic : Sets.intersection(subjects, app.cluster().topics().names())) {
            notices.add(new Notice(kind, topic, kind == Excuse.UNFORWARDED_WRITES ? Long.MAX_VALUE : endOf(topic)));
        }
    }

    long endOf(String topic) {
        return app.cluster().partition(new TopicPartition(topic, 0)).endOffset();
    }

    boolean names(String topic) {
        return notices.stream().anyMatch(notice -> notice.topic.equals(topic));
    }

    /** Returns whether a key may be wrong, given the offset of its last record, or -1 if it has none. */
    boolean excuses(String topic, long offset) {
        Optional<Excuse> excuse = notices.stream()
                .filter(notice -> notice.topic.equals(topic) && offset < notice.endOffset)
                .map(Notice::kind)
                .findFirst();
        excuse.ifPresent(tally::excuse);
        return excuse.isPresent();
    }
}
