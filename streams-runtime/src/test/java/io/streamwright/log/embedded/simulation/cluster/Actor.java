package io.streamwright.log.embedded.simulation.cluster;

import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.TransactionApi;
import io.streamwright.log.embedded.coordinator.EndOutcome;
import io.streamwright.log.embedded.coordinator.InitOutcome;
import io.streamwright.log.embedded.coordinator.InitRequest;
import io.streamwright.log.embedded.execution.WriterTransaction;
import io.streamwright.log.embedded.group.CommitOutcome;
import io.streamwright.log.embedded.group.FetchOutcome;
import io.streamwright.log.embedded.group.GroupMember;
import io.streamwright.log.embedded.group.JoinOutcome;
import io.streamwright.log.embedded.group.TxnOffsets;
import io.streamwright.log.embedded.protocol.PartitionId;
import io.streamwright.log.embedded.protocol.ProducerIdentity;
import io.streamwright.log.embedded.protocol.TransactionEnd;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** A client that a scenario drives one request at a time. It retries only where a method says so. */
public final class Actor extends Endpoint {
    public static final TopicPartition SOURCE = new TopicPartition("in", 0);
    private static final int TIMEOUT_MS = 5_000;
    private static final int PAUSE_MS = 100;
    private static final int MAX_TRIES = 100;

    private final Scenario scenario;
    private final World world;
    private final String transactionalId;
    private final List<Participation.Append> sent = new ArrayList<>();
    private final Map<PartitionId, Integer> sequences = new HashMap<>();
    private int offsetSequence;
    private GroupMember member = GroupMember.NONE;
    private @Nullable ProducerIdentity identity;

    Actor(String name, Scenario scenario, World world, String transactionalId) {
        super(name);
        this.scenario = scenario;
        this.world = world;
        this.transactionalId = transactionalId;
    }

    /** Returns the identity under which it writes now. */
    public ProducerIdentity identity() {
        ProducerIdentity present = identity;
        if (present == null) {
            throw new AssertionError(name() + " has not opened " + transactionalId);
        }
        return present;
    }

    /** Switches to an identity that is outdated or was never assigned. */
    public Actor claims(ProducerIdentity claimed) {
        use(claimed);
        return this;
    }

    // ---- opening

    /** Takes the transactional id over, however long that takes. */
    public Actor open() {
        return open(null);
    }

    /** Reopens the transactional id with the previous identity, retrying until it succeeds. */
    public Actor openAgain() {
        return open(identity());
    }

    private Actor open(@Nullable ProducerIdentity known) {
        for (int i = 0; i < MAX_TRIES; i++) {
            Optional<InitOutcome> response = tryToOpen(known);
            if (response.isPresent() && response.get() instanceof InitOutcome.Opened) {
                return this;
            }
            scenario.pass(PAUSE_MS);
        }
        throw new AssertionError(name() + " cannot open " + transactionalId + " in " + MAX_TRIES + " tries");
    }

    /** Sends one request to open the transactional id; empty if the response was lost. */
    public Optional<InitOutcome> tryToOpen(@Nullable ProducerIdentity known) {
        InitRequest request = new InitRequest(transactionalId, TIMEOUT_MS, known);
        Optional<InitOutcome> response =
                ask(new Mail(Mail.Subject.INIT, false, Layout.COORDINATOR_SHARD), request, opening(request));
        if (response.isPresent() && response.get() instanceof InitOutcome.Opened opened) {
            become(opened.producer());
        }
        return response;
    }

    /** Sends a request to take the transactional id over, and does not wait. */
    public void askToOpen() {
        post(
                new Mail(Mail.Subject.INIT, false, Layout.COORDINATOR_SHARD),
                "open",
                opening(new InitRequest(transactionalId, TIMEOUT_MS, null)),
                response -> {});
    }

    private static Calls.Request<InitOutcome> opening(InitRequest request) {
        return (leader, reply) -> leader.coordination().init(request, reply);
    }

    private void become(ProducerIdentity next) {
        world.checks().identityGiven(next, name());
        use(next);
    }

    private void use(ProducerIdentity next) {
        identity = next;
        sent.clear();
        sequences.clear();
        offsetSequence = 0;
    }

    // ---- writing

    /** Appends values that must be taken. */
    public Actor writes(PartitionId partition, long... values) {
        Participation.Append append = next(partition, values);
        take(append, () -> ask(append));
        return this;
    }

    /** Sends a batch of this transaction again, counted from 0, until it is taken. */
    public void writesAgain(int batch) {
        Participation.Append append = sent.get(batch);
        take(append, () -> ask(append));
    }

    /** Appends values that must be refused, and returns the error. Another batch may take their place. */
    public ErrorCategory isRefused(PartitionId partition, long... values) {
        Participation.Append append = batch(partition, values);
        return refusal(() -> ask(append));
    }

    /** Resends a batch of this transaction, by index, which must be refused, and returns the error. */
    public ErrorCategory isRefusedAgain(int batch) {
        return refusal(() -> ask(sent.get(batch)));
    }

    private Optional<Response> ask(Participation.Append append) {
        return ask(mail(Mail.Subject.APPEND, append.partition()), append, appending(append));
    }

    /** Sends values, and does not wait. */
    public void send(PartitionId partition, long... values) {
        Participation.Append append = next(partition, values);
        post(mail(Mail.Subject.APPEND, partition), append, appending(append), response -> {});
    }

    private Participation.Append next(PartitionId partition, long... values) {
        Participation.Append append = batch(partition, values);
        sequences.put(partition, append.sequence() + values.length);
        sent.add(append);
        return append;
    }

    private Participation.Append batch(PartitionId partition, long... values) {
        return new Participation.Append(
                partition,
                identity(),
                sequences.getOrDefault(partition, 0),
                Arrays.stream(values).boxed().toList());
    }

    private static Calls.Request<Response> appending(Participation.Append append) {
        return (leader, reply) -> leader.participation().append(append, reply);
    }

    private Mail mail(Mail.Subject subject, PartitionId partition) {
        return new Mail(subject, false, world.layout().shardOf(partition));
    }

    // ---- offsets

    /** Joins the group, which must have no other member. */
    public Actor joins() {
        insist("join", () -> {
            Optional<JoinOutcome> response = ask(
                    groupMail(Mail.Subject.GROUP),
                    "join",
                    (leader, reply) -> leader.participation().join(Scenario.GROUP, name(), reply));
            if (response.isPresent() && response.get() instanceof JoinOutcome.Joined joined) {
                member = joined.member();
                return true;
            }
            return false;
        });
        return this;
    }

    /** Leaves the group. */
    public void leaves() {
        Optional<Boolean> response = ask(
                groupMail(Mail.Subject.GROUP),
                "leave",
                (leader, reply) -> leader.participation().leave(Scenario.GROUP, name(), reply));
        if (!Scenario.present(response)) {
            throw new AssertionError(name() + " was not the member");
        }
    }

    /** Adds an offset to the transaction, which must be taken. */
    public Actor addsOffset(long offset) {
        TxnOffsets request = offsets(offset, offsetSequence++);
        take(request, () -> ask(request));
        return this;
    }

    /** Adds an offset that must be refused, and returns the error. Another may take its place. */
    public ErrorCategory offsetIsRefused(long offset) {
        return refusal(() -> ask(offsets(offset, offsetSequence)));
    }

    /** Sends an offset, and does not wait. */
    public void sendOffset(long offset) {
        TxnOffsets request = offsets(offset, offsetSequence++);
        post(groupMail(Mail.Subject.OFFSETS), request, adding(request), response -> {});
    }

    private TxnOffsets offsets(long offset, int sequence) {
        return new TxnOffsets(member, identity(), sequence, Map.of(SOURCE, new OffsetAndMetadata(offset)), false);
    }

    private Optional<Response> ask(TxnOffsets request) {
        return ask(groupMail(Mail.Subject.OFFSETS), request, adding(request));
    }

    private static Calls.Request<Response> adding(TxnOffsets request) {
        return (leader, reply) -> leader.participation().addOffsets(Scenario.GROUP, request, reply);
    }

    /** Commits an offset outside of any transaction. */
    public void commitPlainly(long offset) {
        Map<TopicPartition, OffsetAndMetadata> offsets = Map.of(SOURCE, new OffsetAndMetadata(offset));
        Optional<CommitOutcome> response = ask(
                groupMail(Mail.Subject.GROUP),
                "commit offset " + offset,
                (leader, reply) -> leader.participation().commit(Scenario.GROUP, member, offsets, reply));
        if (!(Scenario.present(response) instanceof CommitOutcome.Committed)) {
            throw new AssertionError("not committed: " + response);
        }
    }

    /** Asks once for the committed offset. */
    public FetchOutcome fetch() {
        return Scenario.<FetchOutcome>present(ask(
                groupMail(Mail.Subject.GROUP),
                "fetch",
                (leader, reply) -> leader.participation().fetch(Scenario.GROUP, SOURCE, reply)));
    }

    private Mail groupMail(Mail.Subject subject) {
        return new Mail(subject, false, world.layout().shardOf(Scenario.GROUP));
    }

    // ---- ending

    /** Commits, however often it has to ask. */
    public Actor commits() {
        return ends(TransactionEnd.COMMIT);
    }

    /** Aborts, however often it has to ask. */
    public Actor aborts() {
        return ends(TransactionEnd.ABORT);
    }

    /** Ends the transaction, however often it has to ask. */
    public Actor ends(TransactionEnd end) {
        insist("" + end, () -> {
            Optional<EndOutcome> response = tryToEnd(end);
            return response.isPresent() && response.get() instanceof EndOutcome.Ended;
        });
        return this;
    }

    /** Sends one request to end the transaction; empty if the response was lost. */
    public Optional<EndOutcome> tryToEnd(TransactionEnd end) {
        ProducerIdentity producer = identity();
        Optional<EndOutcome> response =
                ask(new Mail(Mail.Subject.END, false, Layout.COORDINATOR_SHARD), end, ending(producer, end));
        response.ifPresent(outcome -> world.checks().endResponseReceived(producer, end, outcome));
        if (response.isPresent() && response.get() instanceof EndOutcome.Ended ended) {
            become(ended.next());
        }
        return response;
    }

    /** Retries until a response arrives, and returns it. */
    public EndOutcome responseToEnd(TransactionEnd end) {
        return response(() -> tryToEnd(end));
    }

    /** Sends a request to end the transaction, and does not wait. */
    public void askToEnd(TransactionEnd end) {
        post(new Mail(Mail.Subject.END, false, Layout.COORDINATOR_SHARD), end, ending(identity(), end), response -> {});
    }

    private static Calls.Request<EndOutcome> ending(ProducerIdentity producer, TransactionEnd end) {
        return (leader, reply) -> leader.coordination().end(producer, end, reply);
    }

    /** Returns the error category of a refused commit or abort. */
    public ErrorCategory categoryOf(EndOutcome refusal) {
        Response response = Response.of(
                new WriterTransaction(transactionalId, identity()).errorOf(refusal), TransactionApi.TRANSACTION);
        ErrorCategory category = response.category();
        if (category == null) {
            throw new AssertionError("not a refusal: " + refusal);
        }
        return category;
    }

    // ---- asking

    private void take(Object what, Supplier<Optional<Response>> attempt) {
        insist("get through " + what, () -> {
            Optional<Response> response = attempt.get();
            return response.isPresent() && response.get().category() == null;
        });
    }

    private ErrorCategory refusal(Supplier<Optional<Response>> attempt) {
        Response response = response(attempt);
        ErrorCategory category = response.category();
        if (category == null) {
            throw new AssertionError("what " + name() + " sent was taken");
        }
        return category;
    }

    private <O> O response(Supplier<Optional<O>> attempt) {
        AtomicReference<Optional<O>> response = new AtomicReference<>(Optional.empty());
        insist("get a response", () -> {
            response.set(attempt.get());
            return response.get().isPresent();
        });
        return response.get().orElseThrow();
    }

    private void insist(String what, BooleanSupplier attempt) {
        for (int i = 0; i < MAX_TRIES; i++) {
            if (attempt.getAsBoolean()) {
                return;
            }
            scenario.pass(PAUSE_MS);
        }
        throw new AssertionError(name() + " cannot " + what + " in " + MAX_TRIES + " tries:\n"
                + String.join("\n", world.trace().lines()));
    }

    private <O> Optional<O> ask(Mail mail, Object what, Calls.Request<O> request) {
        AtomicReference<@Nullable Optional<O>> response = new AtomicReference<>();
        post(mail, what, request, response::set);
        scenario.runUntil(() -> response.get() != null);
        return Scenario.present(Optional.ofNullable(response.get()));
    }

    private <O> void post(Mail mail, Object what, Calls.Request<O> request, Consumer<Optional<O>> response) {
        world.calls().call(this, mail, () -> transactionalId + ": " + what, request, response);
    }
}
