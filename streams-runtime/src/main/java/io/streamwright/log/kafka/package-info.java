/**
 * Internal: implements {@link io.streamwright.log.client.EngineLog} with Apache Kafka's clients.
 *
 * <p>No other package uses a producer, consumer or admin client. {@link io.streamwright.log.kafka.KafkaFailures}
 * translates their exceptions.
 *
 * <p>One consumer is the group's member. It reads nothing, and logs a harmless seek to offset 9223372036854775807. Each
 * worker reads with a consumer of its own. Further consumers are created on another thread.
 *
 * <p><b>Any call to a client can fail after its effect.</b> After a call has thrown, nothing is assumed about that client until it is established
 * again: a reader gives its consumer all positions, a writer aborts or is reopened, and a member rejoins or ends. A failed login says nothing about
 * the request that met it, so it is never taken for a denial.
 *
 * <h2>What a commit waits for</h2>
 *
 * <p>Beyond the producer's own requests, a commit or a task's opening can wait for:
 *
 * <ul>
 *   <li>the proof that an id's last transaction is closed. Another committer sends meanwhile, and an id without a proof
 *       is replaced;
 *   <li>a new producer: 5 s, and 5 s more after each start that has timed out, up to {@code producer.max.block.ms};
 *   <li>the id of a task's previous owner. The task opens without fencing it if its coordinator does not respond;
 *   <li>a topic's limits and the brokers' limit of offset metadata, which are cached;
 *   <li>other admin requests to the same broker, each for up to {@code admin.request.timeout.ms}. Purges, which brokers
 *       hold for a lagging follower, therefore have an admin client of their own.
 * </ul>
 *
 * <h2>Limits of Kafka 4.4.0</h2>
 *
 * <ul>
 *   <li>A producer splits and resends a batch forever if the batch holds a small record and one above
 *       {@code max.message.bytes}. Sizes are therefore checked before sending, which leaves the transaction intact.
 *       With {@code compression.type} only the broker can tell whether a record is too large. The broker rejects the
 *       batch, the transaction aborts, and the task searches for the record.
 *   <li>That splitting can still last until {@code transaction.timeout.ms} for a topic that was unknown when the
 *       producer opened and whose limit is below {@code batch.size}. The next producer gets a {@code batch.size} that
 *       fits. Set {@code producer.batch.size} to the limit to avoid the wait.
 *   <li>A producer with a batch for a deleted topic cannot abort before {@code delivery.timeout.ms} (2 minutes). Its
 *       task waits and then reports an error that names the topic; other tasks continue.
 *   <li>A producer that cannot log in at its coordinator can drop a transactional request. The call then waits until it times out, and so does
 *       each repetition.
 *   <li>A producer's metadata requests make brokers create its missing topics. {@code OffsetsByName} hides the inputs
 *       from it, unless a {@code KafkaClientSupplier} wraps the producer and copies the offsets. Commands close their
 *       producer before they delete topics.
 *   <li>{@code commitTransaction} returns slightly before readers see the commit. A task continues at once, but
 *       {@code awaitCaughtUp}, restores and {@code TopicWriter.commit} wait for the markers.
 *   <li>While a partition has no leader, the admin client repeats the metadata request of an offset lookup without a
 *       backoff. Other partitions still get their results, but a broker receives thousands of requests a second.
 *   <li>A client may connect to a frozen broker that is a bootstrap server or was the client's coordinator. The client
 *       then waits for its own {@code request.timeout.ms} (5 s) before it tries another broker. Before kafka-clients
 *       4.4, a lookup of offsets can keep waiting for that broker until {@code default.api.timeout.ms} (60 s).
 * </ul>
 */
@NullMarked
package io.streamwright.log.kafka;

import org.jspecify.annotations.NullMarked;
