package io.streamwright.topology;

/**
 * A reference to a topic in a topology.
 *
 * @param name the topic name; for an internal topic, without the {@code <application.id>-} prefix
 * @param internal whether the engine creates and owns the topic
 */
public record TopicRef(String name, boolean internal) {

    /** Returns a reference to a topic that exists outside the application. */
    public static TopicRef external(String name) {
        return new TopicRef(name, false);
    }

    /** Returns a reference to a topic that the engine creates for the application. */
    public static TopicRef internal(String name) {
        return new TopicRef(name, true);
    }

    /** Returns the full topic name, prefixed with the application id if the topic is internal. */
    public String resolve(String applicationId) {
        return internal ? applicationId + "-" + name : name;
    }
}
