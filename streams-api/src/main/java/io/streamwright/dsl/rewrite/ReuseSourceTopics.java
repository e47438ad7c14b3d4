package io.streamwright.dsl.rewrite;

import io.streamwright.dsl.plan.Plan;
import io.streamwright.dsl.plan.TableSource;

/**
 * Uses the source topics of tables as their changelogs. Tables with a time to live are excluded, because the source
 * topic has no tombstones for expired rows.
 */
final class ReuseSourceTopics {

    private ReuseSourceTopics() {}

    static Plan in(Plan plan) {
        return Plan.of(plan.nodes().stream()
                .map(node -> node instanceof TableSource source
                                && source.store().timeToLiveMs().isEmpty()
                        ? source.withTopicAsChangelog()
                        : node)
                .toList());
    }
}
