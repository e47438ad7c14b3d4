package io.streamwright;

import static org.apache.kafka.common.config.ConfigDef.Importance.HIGH;
import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Importance.MEDIUM;

import io.streamwright.Setting.Values;
import io.streamwright.processor.api.ProcessorWrapper;
import java.util.List;
import org.apache.kafka.common.config.ConfigDef;

/** Defines the settings that affect how a topology is built. */
final class TopologySettings {
    private TopologySettings() {}

    private static final Rule OPTIMIZATIONS =
            new Rule(Optimizations.ALLOWED, value -> Optimizations.problem((String) value));

    private static final Rule APPLICATION_ID =
            new Rule("an application id", Rule.topicName().problem());

    static final List<Setting> SETTINGS = List.of(
            new Setting(
                    StreamsConfig.TOPOLOGY_OPTIMIZATION_CONFIG,
                    Values.defaultsTo(StreamsConfig.NO_OPTIMIZATION, OPTIMIZATIONS),
                    MEDIUM,
                    "The optimizations to apply. Pass the settings to StreamsBuilder.build as well."),
            Setting.flag(
                    StreamsConfig.DSL_COMBINE_COUNTS_CONFIG,
                    false,
                    MEDIUM,
                    "Whether counts are combined before their repartition topics. Pass the settings to StreamsBuilder.build as well."),
            Setting.flag(
                    StreamsConfig.DSL_AGGREGATES_AS_OBJECTS_CONFIG,
                    false,
                    MEDIUM,
                    "Whether a cached aggregate stays an object until the commit, instead of passing through its serde for each record."),
            Setting.flag(
                    StreamsConfig.DSL_PURE_FUNCTIONS_CONFIG,
                    false,
                    MEDIUM,
                    "Whether the functions on tables never change their results, so that aggregations, joins and transformers need not store what they have received."),
            Setting.flag(
                    StreamsConfig.ENSURE_EXPLICIT_INTERNAL_RESOURCE_NAMING_CONFIG,
                    false,
                    HIGH,
                    "Whether internal topics and stores whose names are generated are refused."),
            new Setting(
                    StreamsConfig.DEPLOYMENT_ACCEPTED_CHANGES_CONFIG,
                    Values.defaultsTo(List.of(), Rule.any("names of stores, sinks and topics")),
                    LOW,
                    "The incompatible changes that are accepted, by the names that their refusals give."),
            new Setting(
                    StreamsConfig.SHADOW_OF_CONFIG,
                    Values.optional(
                            ConfigDef.Type.STRING, APPLICATION_ID, "Leave it out unless the application is a shadow."),
                    MEDIUM,
                    "The id of the application that this one follows as a shadow, writing only copies of its outputs."),
            Setting.flag(
                    StreamsConfig.SHADOW_CALLS_ENABLED_CONFIG,
                    false,
                    LOW,
                    "Whether a shadow may make asynchronous calls, which repeat those of its original."),
            new Setting(
                    StreamsConfig.PROCESSOR_WRAPPER_CLASS_CONFIG,
                    Values.optionalClass(ProcessorWrapper.class, "Leave it out to leave processors as they are."),
                    LOW,
                    "Wraps every processor of a topology that is built with a TopologyConfig."));
}
