package io.streamwright.inspector;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.streamwright.runtime.ApplicationRole;
import io.streamwright.runtime.InstanceStatus;
import io.streamwright.runtime.inspection.Inspector;
import java.util.Optional;
import java.util.Set;

/** The status of an instance with its application's role and outdated outputs, as one JSON object. */
record StatusView(@JsonUnwrapped InstanceStatus status, Role role, Set<String> outdatedOutputs) {
    record Role(ApplicationRole.Kind kind, Optional<String> counterpart, String text) {}

    static StatusView of(Inspector.Instance instance) {
        ApplicationRole role = instance.role();
        return new StatusView(
                instance.status(),
                new Role(role.kind(), role.counterpart(), role.toString()),
                instance.outdatedOutputs());
    }
}
