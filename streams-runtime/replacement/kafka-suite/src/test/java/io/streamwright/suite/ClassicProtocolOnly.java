package io.streamwright.suite;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.ParameterInfo;

/** Skips the invocations of a parameterized test that ask for the {@code streams} group protocol. */
public final class ClassicProtocolOnly implements ExecutionCondition {
    /** The classes whose tests choose the protocol with their last argument, a boolean. The others pass its name. */
    private static final Set<String> WITH_FLAG = Set.of(
            "InternalTopicIntegrationTest",
            "KStreamRepartitionIntegrationTest",
            "MetricsIntegrationTest",
            "RestoreIntegrationTest",
            "RocksDBMetricsIntegrationTest",
            "SmokeTestDriverIntegrationTest",
            "StandbyTaskCreationIntegrationTest",
            "StreamsUncaughtExceptionHandlerIntegrationTest");

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        ParameterInfo parameters = ParameterInfo.get(context);
        return parameters != null && asksForStreamsProtocol(context.getRequiredTestClass(), parameters)
                ? ConditionEvaluationResult.disabled("streams protocol")
                : ConditionEvaluationResult.enabled("classic protocol");
    }

    private static boolean asksForStreamsProtocol(Class<?> type, ParameterInfo parameters) {
        List<String> arguments =
                parameters.getArguments().toList().stream().map(String::valueOf).toList();
        return WITH_FLAG.contains(type.getSimpleName())
                ? arguments.getLast().equals("true")
                : arguments.stream().anyMatch("streams"::equalsIgnoreCase);
    }
}
