package io.streamwright.savepoint;

import io.streamwright.change.deploy.RecordedOperators;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Collects a warning for each changed store of a {@link SavepointEdit} whose new rows will not reach the operators behind it. */
final class UnemittedChanges {
    private final Set<String> warnings = new TreeSet<>();

    void noteForwarded(StoreImage store) {
        if (!new SavedEdits(store).canForward()) {
            warnings.add(store.name() + " is not a table of the application, so its changes emit no update");
        } else if (store.description().emitsOnClose()) {
            warnings.add("store " + store.name()
                    + " emits a window only when it closes, so the changes of closed windows emit no update."
                    + " Correct their results where they have arrived");
        }
    }

    void noteUnforwarded(StoreImage store) {
        Set<String> derived = new RecordedOperators(store.manifest().state()).storesBehind(store.name());
        if (!derived.isEmpty()) {
            warnings.add(
                    "stores " + derived + " keep what they have derived from the former rows of store " + store.name()
                            + ". Unless you edit them too, or only the format has changed, make this edit with --forward");
        }
    }

    Stream<String> warnings() {
        return warnings.stream();
    }
}
