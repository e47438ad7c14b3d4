package io.streamwright.testing.oracle;

import com.google.common.base.Splitter;
import com.google.common.collect.Sets;
import java.util.EnumSet;
import java.util.Set;

/** An optional part of a trial: something that is generated, or a property that is checked. */
enum Feature {
    // ---- topologies
    WINDOWS_BEHIND_JOINS(2),
    /** Final results become a stream, which is processed further. */
    WINDOWS_BEHIND_WINDOWS(2),
    /** No repartition is needed between an operator that holds results and the next window. */
    HELD_RESULTS_IN_ONE_TASK(2),
    /** Processors that forward each record unchanged. */
    PROCESSORS(3),
    /** Asynchronous calls that return their input, some only at a later attempt. */
    CALLS(5),
    /** {@code delay}, {@code unanswered} or a processor with event-time timers, and a window directly behind it. */
    TIMERS(3),
    /** A {@link CallChain} behind any stream, and before either side of a join. */
    SERVICE_CALLS(4),
    /** The operators of {@link #TIMERS} before a join, and between the other stream operators. */
    TIMERS_ANYWHERE(5),
    SHIFTED_TIMESTAMPS(4),
    /** Processors whose stream-time punctuations must never overtake a record that is on time. */
    PUNCTUATIONS(2),
    TIME_TO_LIVE(4),
    TABLE_JOINS(2),
    /** The table of a stream-table join is behind a repartition. */
    REKEYED_TABLES(2),
    /** A stream is joined with {@link GlobalRows}, and the results are aggregated. */
    GLOBAL_TABLES(3),
    /** Aggregations begin before a repartition. */
    COMBINING(2),
    /** Aggregates stay objects until the commit. */
    OBJECTS(2),
    /** Streams are written to a {@link Database}, which has faults of its own. */
    SINKS(4),
    /** The serdes write the ids of schemas into stores and internal topics; see {@link Registry}. */
    SCHEMA_IDS(3),

    // ---- input
    /** The clocks of the partitions differ by a few windows. No partition is silent for the idle time. */
    SKEW(3),
    /** One partition's timestamps stay near the epoch. */
    WRONG_CLOCK(6),
    /** With a wrong clock, a suppression gets hundreds of thousands of records that are ahead of it. */
    FLOOD(4),
    /** The input of an unrelated pipeline is deleted. */
    DELETED_TOPIC(8),
    /** See {@link FailingRecords}. They are replayed at the end. */
    FAILING_RECORDS(3),

    // ---- disturbances
    /** Two or three instances instead of one. */
    SEVERAL_INSTANCES(2),
    /** Two to four workers instead of one, and appends that are slow enough to give them lanes of their own. */
    SEVERAL_WORKERS(2),
    /** {@code transaction.scope=task}. */
    TASK_SCOPE(3),
    /** {@code repartition.hand.over=true}. */
    HAND_OVER(2),
    /** The brokers reject the transactions of one task. */
    ABORTS(2),
    /** Lost requests and responses, crashes and lost local state. */
    FAILURES(2),
    /** Pauses beyond the session timeout. */
    ZOMBIES(3),
    /** Instances watch each other, remove some that are alive, and withdraw when they are cut off from a broker. */
    FAILOVER(2),
    /** Rebalances that move tasks, and instances that close and start again. */
    REBALANCES(2),
    /** Repartition topics are purged several times a second. */
    PURGES(2),
    /** A partition has too few replicas or no leader, and its markers wait or are skipped. */
    OUTAGES(2),
    /**
     * The application may not read an output, another producer has a transaction open there during a
     * failover, and brokers hold purges.
     */
    SHARED_CLUSTER(5),
    /** Commits and fetches that take longer than the idle time. */
    SLOW_TASKS(2),
    SLOW_REQUESTS(2),
    FAILING_REQUESTS(3),
    /** The {@link Registry} is down for a while. */
    REGISTRY_OUTAGES(3),
    PAUSES(3),
    /** Empty stores start from snapshots, of which some are damaged.  */
    SNAPSHOTS(3),

    // ---- properties
    /** Records in one source partition close all windows behind a repartition, once the others are idle. */
    IDLE_PARTITIONS(1),
    /** They also close those behind a user's processor. */
    IDLE_PARTITIONS_BEHIND_PROCESSORS(1),
    /** The same windows are closed at the end of the input with and without {@link #PROCESSORS}. */
    SAME_WITHOUT_PROCESSORS(1),
    /** The same windows are closed at the end of the input in the test driver, and the same punctuations have run. */
    SAME_IN_DRIVER(1),
    /** The driver's constructors are checked too, which have no idle time, and no watermarks with one partition. */
    PLAIN_DRIVER(4),
    /** Instead of all other runs, an application has a {@link Lifetime}. It is not among {@code all}. */
    LIFETIME(1),
    /** The lifetime also has the actions of {@link Switches}, and at least one switch. It is not among {@code all}. */
    SWITCHES(1),
    /** The streams of a switch have {@link Batches}. */
    BATCHES(4),

    // ---- parts of a lifetime

    /** See {@link RowWriter}. */
    STORE_WRITES(3),
    /** {@code streamwright.strict=false}. */
    LENIENT(3),
    /** Aggregations and joins may have generated store names, and new operators are inserted before others. */
    UNNAMED(4),
    /** Some tables are made from their topics with {@code toTable}. */
    TO_TABLES(4),
    /** A deployment may put a {@code peek} before an operator, or remove it. That renumbers the generated names. */
    INSERTED_STEPS(4),
    /** A stream operator behind each count fails on a null. */
    COUNT_READERS(2),
    /** A renamed store may come with another selector of groups or foreign keys. */
    FIXED_SELECTORS(2),
    /** A filter is put between a table and its existing output. */
    OUTPUT_FILTERS(6),
    /** Such a filter gets another predicate, which the engine cannot see. */
    CHANGED_FILTERS(4),
    /** A mapper on a source table gets other results without a rename, and the producer then writes each row again. */
    CHANGED_MAPPERS(5),
    /** The producer of one table places its keys by CRC32, as librdkafka does. */
    OTHER_PARTITIONER(8),
    /** One producer of the stream has a clock that is a day ahead. */
    CLOCK_AHEAD(6),
    /** Outputs are mended soon after their warning, while input arrives and faults strike. */
    EARLY_MENDS(3),
    /** See {@link Lookups}. */
    LOOKUPS(3),
    /** {@link #CLEANING} also removes records that the application has not read. */
    LOST_INPUT(4),
    /** It is that of a {@link StreamApplication}, instead of a {@link TableApplication}. */
    STREAMS(3),
    /** The streams are one chain of calls, delays and repartitions, whose generated names each deployment changes. */
    CHAIN(8),
    /** A {@link Shop} runs beside the streams. */
    ACCOUNTS(3),
    /** Commands are run by {@link Users} with random ACLs. */
    ACLS(4),
    /** See {@link Operators#areCareful}. */
    DRY_RUNS(4),
    /** Commits are slow around the commands for a running application. */
    BACKLOGS(4),
    /** After the results of the streams are judged, a savepoint is restored, and they are judged again. */
    GOING_BACK(4),

    // ---- actions of a lifetime; see Action
    SKIPS(3),
    RESTORES(2),
    BACKUPS(3),
    FORWARDED_EDITS(3),
    MOVES(8),
    RESETS(5),
    RESCALES(4),
    DRAINS(4),
    CLEANING(3);

    private final int oneSeedIn;

    Feature(int oneSeedIn) {
        this.oneSeedIn = oneSeedIn;
    }

    int oneSeedIn() {
        return oneSeedIn;
    }

    boolean isPartOfALifetime() {
        return compareTo(STORE_WRITES) >= 0;
    }

    /** Streams have few deployments, and get more commands instead. */
    boolean isFrequentWithStreams() {
        return compareTo(BACKLOGS) >= 0 && compareTo(DRAINS) <= 0;
    }

    static boolean hasOnlyDeployments(Choices choices) {
        return EnumSet.range(LENIENT, CLEANING).stream().noneMatch(choices::has);
    }

    /** Returns those that change how a topology is run, and none of its results. */
    static Set<Feature> disturbances() {
        return EnumSet.range(SEVERAL_INSTANCES, PAUSES);
    }

    /** Returns those of a lifetime that only deploys named operators, with strict checks. */
    static Set<Feature> ofPlainDeployments() {
        return Sets.difference(parse("all,LIFETIME"), EnumSet.range(LENIENT, CLEANING));
    }

    /** Returns those of a cheap trial, which runs its topology once and has no flood. */
    static Set<Feature> withoutComparisons() {
        return parse("all,-FLOOD,-SAME_WITHOUT_PROCESSORS,-SAME_IN_DRIVER,-PLAIN_DRIVER");
    }

    /** Parses a list such as {@code all,-FLOOD} or {@code PAUSES,SKEW}. */
    static Set<Feature> parse(String list) {
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        for (String item : Splitter.on(',').omitEmptyStrings().split(list)) {
            switch (item) {
                case "all" -> features.addAll(EnumSet.complementOf(EnumSet.of(LIFETIME, SWITCHES)));
                default -> {
                    if (item.startsWith("-")) {
                        features.remove(valueOf(item.substring(1)));
                    } else {
                        features.add(valueOf(item));
                    }
                }
            }
        }
        return features;
    }
}
