package io.streamwright.dsl;

import io.streamwright.dsl.plan.ForeignKeyJoin;
import io.streamwright.dsl.settings.NamedSettings;
import org.jspecify.annotations.Nullable;

/** Generates the same node, topic and store names for a foreign-key join as Kafka Streams. */
record ForeignKeyNames(PlanRecorder recorder, @Nullable String given) {
    /** The prefix of the generated names of the result node and store. */
    static final String RESULT = "KTABLE-FK-JOIN-OUTPUT-";

    private static final String SUBSCRIPTION = "KTABLE-FK-JOIN-SUBSCRIPTION-";
    private static final String REGISTRATION = SUBSCRIPTION + "REGISTRATION-";
    private static final String PROCESSOR = SUBSCRIPTION + "PROCESSOR-";
    private static final String SINK = "KTABLE-SINK-";
    private static final String SOURCE = "KTABLE-SOURCE-";
    private static final String TOPIC_SUFFIX = "-topic";

    /**
     * Generates the node, topic and store names of one foreign-key join. They are numbered in the order in which this
     * method generates them.
     *
     * @param given the user's name for the join, from which all names are derived; null for numbered names
     */
    static ForeignKeyJoin.Names of(PlanRecorder recorder, @Nullable String given) {
        ForeignKeyNames names = new ForeignKeyNames(recorder, given);
        ForeignKeyJoin.Registration registration = new ForeignKeyJoin.Registration(
                names.next("-subscription-registration", REGISTRATION) + TOPIC_SUFFIX,
                names.next("-subscription-registration-processor", REGISTRATION),
                names.next("-subscription-registration-sink", SINK),
                names.next("-subscription-registration-source", SOURCE));
        ForeignKeyJoin.Responder responder = new ForeignKeyJoin.Responder(
                names.next("-subscription-store", SUBSCRIPTION + "STATE-STORE-"),
                names.next("-subscription-receive", PROCESSOR),
                names.next("-subscription-join-foreign", PROCESSOR),
                names.next("-foreign-join-subscription", PROCESSOR));
        ForeignKeyJoin.Response response = new ForeignKeyJoin.Response(
                names.next("-subscription-response", SUBSCRIPTION + "RESPONSE-") + TOPIC_SUFFIX,
                names.next("-subscription-response-sink", SINK),
                names.next("-subscription-response-source", SOURCE),
                names.next("-subscription-response-resolver", SUBSCRIPTION + "RESPONSE-RESOLVER-PROCESSOR-"),
                names.next("-result", RESULT));
        return new ForeignKeyJoin.Names(registration, responder, response);
    }

    private String next(String suffix, String prefix) {
        return recorder.nodeName(NamedSettings.suffixed(given, suffix), prefix);
    }
}
