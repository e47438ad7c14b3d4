package io.streamwright.log.kafka;

import static org.awaitility.Awaitility.await;

import io.streamwright.harness.FreePorts;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.harness.broker.TopicPolicy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** A broker with TLS, SCRAM and ACLs. The test administers it through a second, unrestricted listener. Thread-safe. */
public final class SecuredBroker implements AutoCloseable {
    /** A user with only the ACLs that a test grants. */
    public static final String USER = "streams-user";

    /** Another such user, who can log in only with {@link #plainClientSettings(String)}. */
    public static final String SECOND_USER = "second-user";

    private static final String PASSWORD = "a password of the user";
    private static final String PLAIN_LOGIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";
    private static final Duration APPLIED_LIMIT = Duration.ofSeconds(30);

    private final KafkaBroker broker;
    private final Admin admin;
    private final int port;
    private final int plainPort;
    private final Certificates certificates;

    private SecuredBroker(KafkaBroker broker, int port, int plainPort, Certificates certificates) {
        this.broker = broker;
        this.port = port;
        this.plainPort = plainPort;
        this.certificates = certificates;
        this.admin = Admin.create(Map.of("bootstrap.servers", broker.address()));
    }

    /**
     * Starts it, with its user and without any ACLs.
     *
     * @param directory takes the certificates
     */
    public static SecuredBroker start(Path directory) {
        Certificates certificates = Certificates.make(directory);
        int port = FreePorts.next();
        int plainPort = FreePorts.next();
        SecuredBroker secured = new SecuredBroker(
                KafkaBroker.start(
                        brokerSettings(certificates),
                        "SASL_SSL://127.0.0.1:" + port,
                        "SASL_PLAINTEXT://127.0.0.1:" + plainPort),
                port,
                plainPort,
                certificates);
        KafkaFailures.await(secured.admin
                .alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                        USER, new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096), PASSWORD)))
                .all());
        await().atMost(APPLIED_LIMIT)
                .until(() -> KafkaFailures.await(
                                secured.admin.describeUserScramCredentials().users())
                        .contains(USER));
        return secured;
    }

    private static Map<String, String> brokerSettings(Certificates certificates) {
        Map<String, String> settings = new HashMap<>(certificates.ofServer());
        settings.put(
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_SSL:SASL_SSL,SASL_PLAINTEXT:SASL_PLAINTEXT");
        settings.put("inter.broker.listener.name", "PLAINTEXT");
        settings.put("sasl.enabled.mechanisms", "SCRAM-SHA-512");
        settings.put(
                "listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required;");
        settings.put("listener.name.sasl_plaintext.sasl.enabled.mechanisms", "PLAIN");
        settings.put(
                "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                PLAIN_LOGIN + " user_" + USER + "=\"" + PASSWORD + "\" user_" + SECOND_USER + "=\"" + PASSWORD + "\";");
        settings.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings.put("create.topic.policy.class.name", TopicPolicy.class.getName());
        settings.put("super.users", "User:ANONYMOUS");
        return settings;
    }

    /** Starts another broker of the cluster, which the caller closes. */
    public KafkaBroker startPeer(int nodeId) {
        return broker.startPeer(nodeId, brokerSettings(certificates), "SASL_SSL://127.0.0.1:" + FreePorts.next());
    }

    /** Returns the broker, whose address is that of the open listener. */
    public KafkaBroker broker() {
        return broker;
    }

    /** Returns the address of the authenticated listener. */
    public String address() {
        return "127.0.0.1:" + port;
    }

    /** Returns the settings with which a client is {@link #USER}. */
    public Map<String, String> clientSettings() {
        Map<String, String> settings = new HashMap<>(certificates.ofClient());
        settings.put("bootstrap.servers", address());
        settings.put("security.protocol", "SASL_SSL");
        settings.put("sasl.mechanism", "SCRAM-SHA-512");
        settings.put("sasl.jaas.config", login(PASSWORD));
        return settings;
    }

    /** As {@link #clientSettings}, without TLS and SCRAM, whose handshakes take most of the time of a short command. */
    public Map<String, String> plainClientSettings() {
        return plainClientSettings(USER);
    }

    /** The same for either user. */
    public Map<String, String> plainClientSettings(String user) {
        return Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + plainPort,
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                PLAIN_LOGIN + " username=\"" + user + "\" password=\"" + PASSWORD + "\";");
    }

    /** Returns truststore settings that do not trust this broker. */
    public Map<String, String> mistakenTrust() {
        return certificates.ofMistakenClient();
    }

    /** Returns the setting {@code sasl.jaas.config} with a password of the caller's choice. */
    public static String login(String password) {
        return "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"" + USER + "\" password=\""
                + password + "\";";
    }

    /** Returns the entry that lets the user do something. */
    public static AclBinding right(ResourceType type, String name, PatternType pattern, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(type, name, pattern),
                new AccessControlEntry("User:" + USER, "*", operation, AclPermissionType.ALLOW));
    }

    /** Lets the users do this and nothing else; returns when it holds. */
    public void allowOnly(Collection<AclBinding> acls) {
        Set<AclBinding> wanted = Set.copyOf(acls);
        Set<AclBinding> had = Set.copyOf(
                KafkaFailures.await(admin.describeAcls(AclBindingFilter.ANY).values()));
        KafkaFailures.await(admin.createAcls(
                        wanted.stream().filter(right -> !had.contains(right)).toList())
                .all());
        KafkaFailures.await(admin.deleteAcls(had.stream()
                        .filter(right -> !wanted.contains(right))
                        .map(AclBinding::toFilter)
                        .toList())
                .all());
        // The broker reports the ACLs that it enforces.
        await().atMost(APPLIED_LIMIT)
                .until(() -> Set.copyOf(KafkaFailures.await(
                                admin.describeAcls(AclBindingFilter.ANY).values()))
                        .equals(wanted));
    }

    /** Deletes all topics and groups, also those that a member could not leave for want of a right. */
    public void clear() {
        KafkaFailures.await(admin.listGroups().all()).stream()
                .filter(group -> !group.groupState().equals(Optional.of(GroupState.EMPTY)))
                .forEach(group -> KafkaFailures.await(admin.removeMembersFromConsumerGroup(
                                group.groupId(), new RemoveMembersFromConsumerGroupOptions())
                        .all()));
        BrokerContents.clear(admin);
    }

    @Override
    public void close() {
        admin.close();
        broker.close();
    }
}
