package io.streamwright.harness.chaos;

import java.util.List;
import java.util.Map;

/**
 * A build of the examples that runs a ledger.
 *
 * @param name for messages
 * @param options ledger options that only this build gets
 */
record LedgerBuild(String name, String classPath, List<String> options) {
    /** Returns the running build, with additional application settings. */
    static LedgerBuild current(Map<String, String> settings) {
        return new LedgerBuild(
                "this build",
                System.getProperty("java.class.path"),
                settings.entrySet().stream()
                        .map(setting -> "--set=" + setting.getKey() + "=" + setting.getValue())
                        .toList());
    }

    /** Returns another build. It gets no settings, because its ledger may lack the option for them. */
    static LedgerBuild other(String classPath) {
        return new LedgerBuild("the other build", classPath, List.of());
    }
}
