package io.streamwright.benchmarks;

import io.streamwright.benchmarks.trial.ThreadUse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What limits an engine on a machine with many cores. Shares are parts of the JVM's CPU time without its compilers and collectors.
 *
 * @param rocksDbSeconds of the busiest thread of RocksDB, which is no Java thread
 */
record ThreadsCost(BacklogCost backlog, ThreadUse use, double rocksDbSeconds) {
    private static final List<String> KINDS =
            List.of("producer", "committer", "worker", "StreamThread", "admin", "state-writer");

    /** It is in the names of a committer's thread and of its producer's. */
    private static final Pattern COMMITTER = Pattern.compile("-committer-\\d+");

    @Override
    public String toString() {
        Map<String, Double> byKind = new TreeMap<>();
        use.cpuSeconds().forEach((thread, seconds) -> byKind.merge(kindOf(thread), seconds, Double::sum));
        byKind.replaceAll((kind, seconds) -> Math.round(10 * seconds) / 10.0);
        return "CPU s " + byKind + ", " + backlog;
    }

    private static String kindOf(String thread) {
        return KINDS.stream().filter(thread::contains).findFirst().orElse("other");
    }

    double workSeconds() {
        return backlog.appCpuSeconds() - backlog.jitSeconds() - backlog.gcSeconds();
    }

    Map.Entry<String, Double> busiestThread() {
        Map<String, Double> all = new HashMap<>(use.cpuSeconds());
        all.put("RocksDB", rocksDbSeconds);
        return largest(all);
    }

    double busiestThreadShare() {
        return busiestThread().getValue() / workSeconds();
    }

    /** Returns the share of the busiest committer together with its producer's thread; NaN for an engine without committers. */
    double busiestLaneShare() {
        Map<String, Double> lanes = new HashMap<>();
        use.cpuSeconds().forEach((thread, seconds) -> {
            Matcher committer = COMMITTER.matcher(thread);
            if (committer.find()) {
                lanes.merge(committer.group(), seconds, Double::sum);
            }
        });
        return lanes.isEmpty() ? Double.NaN : largest(lanes).getValue() / workSeconds();
    }

    Map.Entry<String, Double> busiestLock() {
        return largest(use.contendedSeconds());
    }

    /** Returns the speed-up over one core that the busiest thread and the most contended lock allow. */
    double speedUpBound() {
        return workSeconds()
                / Math.max(busiestThread().getValue(), busiestLock().getValue());
    }

    private static Map.Entry<String, Double> largest(Map<String, Double> seconds) {
        return seconds.entrySet().stream().max(Map.Entry.comparingByValue()).orElse(Map.entry("none", 0.0));
    }
}
