package io.streamwright.runtime;

import io.streamwright.processor.api.ContextualFixedKeyProcessor;
import io.streamwright.processor.api.FixedKeyRecord;

/** Forwards all records, and requests a commit after those with one key. */
final class CommitsAfterKey extends ContextualFixedKeyProcessor<String, String, String> {
    private final String key;

    CommitsAfterKey(String key) {
        this.key = key;
    }

    @Override
    public void process(FixedKeyRecord<String, String> record) {
        context().forward(record);
        if (record.key().equals(key)) {
            context().commit();
        }
    }
}
