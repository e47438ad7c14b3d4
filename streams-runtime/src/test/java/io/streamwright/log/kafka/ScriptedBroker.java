package io.streamwright.log.kafka;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;

/**
 * A socket on loopback that responds to an admin client's lookups of offsets, from a view of the cluster that the test sets. The cluster has
 * one topic with one partition, whose leader also coordinates all groups.
 *
 * <p>Thread-safe: the view is immutable.
 */
final class ScriptedBroker implements AutoCloseable {
    private static final Map<ApiKeys, Integer> VERSIONS = Map.of(
            ApiKeys.API_VERSIONS,
            4,
            ApiKeys.METADATA,
            9,
            ApiKeys.FIND_COORDINATOR,
            3,
            ApiKeys.OFFSET_FETCH,
            7,
            ApiKeys.LIST_OFFSETS,
            5,
            ApiKeys.OFFSET_FOR_LEADER_EPOCH,
            3);

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Node node;
    private final String topic;
    private volatile View view;

    /** What a broker believes. The offset is both the partition's end and each group's committed offset. */
    private record View(List<Node> brokers, Node leader, long offset) {}

    ScriptedBroker(int id, String topic) throws IOException {
        this.node = new Node(id, server.getInetAddress().getHostAddress(), server.getLocalPort());
        this.topic = topic;
        this.view = new View(List.of(node), node, 0);
        inBackground(() -> {
            while (!server.isClosed()) {
                Socket client = server.accept();
                inBackground(() -> serve(client));
            }
        });
    }

    String address() {
        return node.host() + ":" + node.port();
    }

    void believe(List<ScriptedBroker> live, ScriptedBroker leader, long offset) {
        view = new View(live.stream().map(broker -> broker.node).toList(), leader.node, offset);
    }

    private static void inBackground(SocketWork work) {
        Thread.startVirtualThread(() -> {
            try {
                work.run();
            } catch (EOFException | SocketException _) {
                // One side has closed.
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        });
    }

    private void serve(Socket client) throws IOException {
        try (client) {
            client.setTcpNoDelay(true);
            var in = new DataInputStream(client.getInputStream());
            var out = new DataOutputStream(client.getOutputStream());
            while (!server.isClosed()) {
                ByteBuffer bytes = ByteBuffer.wrap(in.readNBytes(in.readInt()));
                RequestHeader header = RequestHeader.parse(bytes);
                AbstractRequest request = AbstractRequest.parseRequest(
                                header.apiKey(), header.apiVersion(), new ByteBufferAccessor(bytes))
                        .request;
                ResponseHeader reply = header.toResponseHeader();
                ByteBuffer response = RequestUtils.serialize(
                        reply.data(), reply.headerVersion(), respond(request, view), header.apiVersion());
                out.writeInt(response.remaining());
                out.write(response.array(), response.arrayOffset(), response.remaining());
            }
        }
    }

    private ApiMessage respond(AbstractRequest request, View now) {
        return switch (request) {
            case ApiVersionsRequest _ -> versions();
            case MetadataRequest _ -> metadata(now);
            case FindCoordinatorRequest _ ->
                new FindCoordinatorResponseData()
                        .setNodeId(now.leader.id())
                        .setHost(now.leader.host())
                        .setPort(now.leader.port());
            case OffsetFetchRequest _ ->
                new OffsetFetchResponseData()
                        .setTopics(List.of(new OffsetFetchResponseTopic()
                                .setName(topic)
                                .setPartitions(
                                        List.of(new OffsetFetchResponsePartition().setCommittedOffset(now.offset)))));
            case ListOffsetsRequest list -> {
                boolean isLatest =
                        list.topics().getFirst().partitions().getFirst().timestamp()
                                == ListOffsetsRequest.LATEST_TIMESTAMP;
                yield new ListOffsetsResponseData()
                        .setTopics(List.of(new ListOffsetsTopicResponse()
                                .setName(topic)
                                .setPartitions(List.of(
                                        new ListOffsetsPartitionResponse().setOffset(isLatest ? now.offset : 0)))));
            }
            case OffsetsForLeaderEpochRequest ofEpoch -> {
                // Epoch N ends at offset N, as far as the log goes.
                int epoch = ofEpoch.data()
                        .topics()
                        .find(topic)
                        .partitions()
                        .getFirst()
                        .leaderEpoch();
                var response = new OffsetForLeaderEpochResponseData();
                response.topics()
                        .add(new OffsetForLeaderTopicResult()
                                .setTopic(topic)
                                .setPartitions(List.of(new EpochEndOffset()
                                        .setLeaderEpoch(epoch)
                                        .setEndOffset(Math.min(epoch, now.offset)))));
                yield response;
            }
            default -> throw new IllegalArgumentException("unexpected request " + request);
        };
    }

    private static ApiMessage versions() {
        var response = new ApiVersionsResponseData();
        VERSIONS.forEach((api, max) ->
                response.apiKeys().add(new ApiVersion().setApiKey(api.id).setMaxVersion(max.shortValue())));
        return response;
    }

    private ApiMessage metadata(View now) {
        var response = new MetadataResponseData().setClusterId("scripted").setControllerId(node.id());
        for (Node broker : now.brokers) {
            response.brokers()
                    .add(new MetadataResponseBroker()
                            .setNodeId(broker.id())
                            .setHost(broker.host())
                            .setPort(broker.port()));
        }
        response.topics()
                .add(new MetadataResponseTopic()
                        .setName(topic)
                        .setPartitions(List.of(new MetadataResponsePartition().setLeaderId(now.leader.id()))));
        return response;
    }

    @Override
    public void close() throws IOException {
        server.close();
    }

    private interface SocketWork {
        void run() throws IOException;
    }
}
