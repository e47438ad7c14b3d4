package io.streamwright.change.deploy;

import com.google.common.base.Ascii;
import io.streamwright.StreamsConfig;
import java.util.Set;

/** The entries of {@code deployment.accepted.changes}. The bare name of a store or topic accepts all of its changes. */
public record AcceptedChanges(Set<String> entries) {

    /** What an entry gives up. Users' settings have these names. */
    public enum Kind {
        STATE,
        KEYS,
        VALUES,
        PENDING,
        OUTDATED,
        OUTPUT,
        MISPLACED,
        PARTIAL_INPUT;

        public String entryFor(String name) {
            return Ascii.toLowerCase(name()).replace('_', '-') + ":" + name;
        }
    }

    public static AcceptedChanges of(StreamsConfig config) {
        return new AcceptedChanges(Set.copyOf(config.getList(StreamsConfig.DEPLOYMENT_ACCEPTED_CHANGES_CONFIG)));
    }

    public boolean has(Kind kind, String name) {
        return entries.contains(kind.entryFor(name)) || entries.contains(name);
    }
}
