package io.streamwright.log.client;

import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.resource.ResourceType;

/** Recognizes the ways in which a cluster says no, which repeating the request does not change. */
public final class Refusals {
    private Refusals() {}

    /** Returns whether a request was denied by an ACL or a policy, or is not supported. */
    public static boolean isRefusal(Throwable failure) {
        return failure instanceof AuthorizationException
                || failure instanceof UnsupportedVersionException
                || isOfSettings(failure);
    }

    /** Returns whether the same request may succeed with other settings. Services differ in the error that they use. */
    public static boolean isOfSettings(Throwable failure) {
        return failure instanceof PolicyViolationException
                || failure instanceof InvalidRequestException
                || // Newer clients derive other errors from this one.
                (failure.getClass() == InvalidConfigurationException.class && !LogErrors.isFailedLogin(failure));
    }

    /** Throws a failure that says nothing about its request, for a caller that takes any other error for a refusal. */
    public static void throwIfOutage(RuntimeException failure) {
        if (failure instanceof RetriableException || LogErrors.isFailedLogin(failure)) {
            throw failure;
        }
    }

    /** Returns those of the operations that the ACLs of an existing topic are known to deny. */
    public static List<AclOperation> denied(LogAdmin topics, String topic, AclOperation... operations) {
        return topics.authorizedOperations(ResourceType.TOPIC, topic).stream()
                .flatMap(allowed -> Stream.of(operations).filter(operation -> !allowed.contains(operation)))
                .toList();
    }
}
