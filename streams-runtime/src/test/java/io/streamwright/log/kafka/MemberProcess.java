package io.streamwright.log.kafka;

import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.MemberOptions;
import io.streamwright.log.client.SoleMembership;
import io.streamwright.process.JavaProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;

/** A process that is a member of a group until it is killed. */
final class MemberProcess {
    private MemberProcess() {}

    /** Joins, says where it is, and stays: the address, the group, the member's directory. Ends with its input. */
    public static void main(String[] args) throws IOException {
        try (EngineLog log = LogProviders.open(args[0], Map.of("session.timeout.ms", 45_000))) {
            GroupMembership member = log.join(new MemberOptions(args[1], Set.of(args[1]), Path.of(args[2])));
            System.out.println(member.memberId() + " " + member.generation());
            int ended = System.in.read();
            Runtime.getRuntime().halt(ended);
        }
    }

    /** Lets a process join a group, kills it, and returns the place it had. */
    static GroupMembership joinAndBeKilled(String address, String group, Path home) throws Exception {
        JavaProcess process = JavaProcess.start(home, MemberProcess.class, address, group, home.toString());
        String[] place = process.killAfter(1).get(0).split(" ", -1);
        return new Place(group, place[0], Integer.parseInt(place[1]));
    }

    private record Place(String groupId, String memberId, int generation) implements SoleMembership {
        @Override
        public void close() {
            throw new IllegalStateException("it was killed");
        }
    }
}
