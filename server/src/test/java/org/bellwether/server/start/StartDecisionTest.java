package org.bellwether.server.start;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.Stream;
import org.bellwether.api.Address;
import org.bellwether.api.Bytes;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.api.RespAddresses;
import org.bellwether.api.Result;
import org.bellwether.api.SecurityRecord;
import org.bellwether.raft.Lineage;
import org.bellwether.server.config.PublicAddresses;
import org.bellwether.server.directory.AddressChange;
import org.bellwether.server.directory.CorruptDirectory;
import org.bellwether.server.directory.DirectoryCluster;
import org.bellwether.server.start.Directory.Listing;
import org.bellwether.server.start.StartOptions.Mode;
import org.bellwether.server.start.StartOptions.Place;
import org.bellwether.server.transport.Claim;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvSource;
/// Follows the decisions of a start, for each kind of directory, spelling and surroundings.
class StartDecisionTest {
    private static final ClusterId OWN = new ClusterId(new UUID(1L << 16, 1));
    private static final ClusterId OTHER = new ClusterId(new UUID(2L << 16, 2));
    private static final Member SELF = member(1);
    private static final Member PEER = member(2);
    private static final Claim CLAIM = new Claim(OWN, "n1", PEER.http());
    private static final Path DIR = Path.of("data");

    private static Member member(int number) {
        return new Member(new NodeId(new UUID(0, number)), "n" + number, true,
                new Address("host" + number, 7501), new Address("host" + number, 7401));
    }

    /// What the other node does.
    enum Others {
        DOWN, EMPTY, SERVE, HAVE_REMOVED_IT, ARE_RECOVERED, ARE_ANOTHER_CLUSTER
    }

    /// The columns are [Others]. A cell has the first step that ends the start, waits, or changes
    /// the directory.
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # directory | options   | down    | empty   | serve   | removed | recovered | another
            empty       | none      | refuse  | refuse  | refuse  | refuse  | refuse    | refuse
            empty       | new       | create  | create  | enter   | create  | create    | create
            empty       | secure    | create  | create  | refuse  | create  | create    | create
            empty       | join      | wait    | wait    | enter   | enter   | enter     | enter
            empty       | token     | wait    | wait    | enter   | enter   | enter     | enter
            empty       | bootstrap | wait    | create  | enter   | enter   | enter     | enter
            empty       | second    | wait    | wait    | enter   | enter   | enter     | enter
            empty       | restore   | wait    | restore | enter   | enter   | enter     | enter
            empty       | list      | wait    | create  | enter   | enter   | enter     | enter
            member      | none      | resume  | resume  | resume  | resume  | resume    | resume
            member      | new       | resume  | resume  | resume  | resume  | resume    | resume
            member      | join      | resume  | resume  | resume  | resume  | resume    | resume
            member      | bootstrap | resume  | resume  | resume  | resume  | resume    | resume
            member      | list      | resume  | resume  | resume  | resume  | resume    | resume
            alone       | new       | resume  | resume  | resume  | resume  | resume    | resume
            alone       | join      | resume  | resume  | resume  | resume  | refuse    | refuse
            alone       | token     | refuse  | refuse  | refuse  | refuse  | refuse    | refuse
            alone       | list      | wait    | resume  | wait    | wait    | wait      | wait
            moved       | none      | resume  | resume  | resume  | resume  | resume    | resume
            moved       | join      | resume  | resume  | resume  | resume  | resume    | resume
            moved       | bootstrap | refuse  | refuse  | refuse  | refuse  | refuse    | refuse
            removed     | none      | removal | removal | removal | removal | removal   | removal
            removed     | new       | removal | removal | removal | removal | removal   | removal
            removed     | join      | removal | removal | removal | removal | removal   | removal
            removed     | unlisted  | removal | removal | removal | removal | removal   | removal
            removed     | rejoin    | wait    | wait    | delete  | delete  | delete    | wait
            removed     | bootstrap | wait    | wait    | delete  | delete  | delete    | wait
            removed     | list      | wait    | wait    | delete  | delete  | delete    | wait
            corrupt     | none      | refuse  | refuse  | aside   | refuse  | refuse    | refuse
            corrupt     | new       | refuse  | refuse  | aside   | refuse  | refuse    | refuse
            corrupt     | join      | wait    | wait    | aside   | removal | wait      | wait
            corrupt     | token     | wait    | wait    | aside   | removal | wait      | wait
            corrupt     | rejoin    | wait    | wait    | aside   | aside   | wait      | wait
            corrupt     | bootstrap | wait    | wait    | aside   | aside   | wait      | wait
            corrupt     | list      | wait    | wait    | aside   | aside   | wait      | wait
            nameless    | join      | wait    | wait    | aside   | refuse  | wait      | wait
            nameless    | rejoin    | wait    | wait    | aside   | aside   | wait      | wait
            """)
    void table(ArgumentsAccessor row) {
        var cells = row.toList().stream().map(String::valueOf).toList();
        assertEquals(cells.subList(2, cells.size()), Stream.of(Others.values())
                .map(others -> outcome(options(cells.get(1)), directory(cells.getFirst()), others))
                .toList());
    }

    private static StartOptions options(String spelling) {
        var one = List.of(PEER.http());
        var all = List.of(SELF.http(), PEER.http());
        return switch (spelling) {
            case "none" -> options(Mode.RESUME, List.of(), Place.UNLISTED, Proof.NONE);
            case "new" -> options(Mode.NEW, List.of(), Place.UNLISTED, Proof.NONE);
            case "secure" -> options(Mode.NEW, List.of(), Place.UNLISTED, Proof.MISSING);
            case "join" -> options(Mode.JOIN, one, Place.UNLISTED, Proof.NONE);
            case "token" -> options(Mode.JOIN, one, Place.UNLISTED, Proof.TOKEN);
            case "rejoin" ->
                new StartOptions(DIR, Mode.JOIN, "", one, Place.UNLISTED, Proof.NONE, true, false);
            case "bootstrap" -> options(Mode.BOOTSTRAP, all, Place.FIRST, Proof.NONE);
            case "second" -> options(Mode.BOOTSTRAP, all.reversed(), Place.OTHER, Proof.NONE);
            case "unlisted" -> options(Mode.BOOTSTRAP, one, Place.UNLISTED, Proof.NONE);
            case "restore" ->
                new StartOptions(DIR, Mode.BOOTSTRAP, "", all, Place.FIRST, Proof.NONE, false,
                        true);
            case "list" -> options(Mode.LIST, all, Place.FIRST, Proof.CA_KEY);
            default -> throw new IllegalArgumentException(spelling);
        };
    }

    private static StartOptions options(Mode mode, List<Address> contacts, Place place,
            Proof proof) {
        return new StartOptions(DIR, mode, "", contacts, place, proof, false, false);
    }

    private static Directory directory(String kind) {
        var change = new AddressChange(member(3), SELF, List.of(member(3), member(4)), null);
        return switch (kind) {
            case "empty" -> new Directory.Empty();
            case "member" ->
                new Directory.Intact(cluster(null, List.of(PEER)), false, Listing.A_MEMBER);
            case "alone" -> new Directory.Intact(cluster(null, List.of()), false, Listing.A_MEMBER);
            case "moved" ->
                new Directory.Intact(cluster(change, List.of(member(4))), false, Listing.NOBODY);
            case "removed" -> new Directory.Removed(SELF.id(), OWN, "removed");
            case "corrupt" -> corrupt(SELF.id(), SELF);
            case "nameless" -> corrupt(null, SELF);
            default -> throw new IllegalArgumentException(kind);
        };
    }

    private static DirectoryCluster cluster(@Nullable AddressChange change, List<Member> peers) {
        return new DirectoryCluster(OWN, peers.isEmpty(), false, change, SELF, peers, List.of());
    }

    private static Directory.Corrupt corrupt(@Nullable NodeId id, Member at) {
        return new Directory.Corrupt(new CorruptDirectory(DIR, "corrupt"), OWN, id,
                new PublicAddresses(at.http(), at.peer(), RespAddresses.NONE), false);
    }

    private static String outcome(StartOptions options, Directory directory, Others others) {
        var cluster = switch (others) {
            case DOWN, EMPTY -> null;
            case SERVE, HAVE_REMOVED_IT -> OWN;
            case ARE_RECOVERED -> Lineage.successorOf(OWN, OTHER.uuid());
            case ARE_ANOTHER_CLUSTER -> OTHER;
        };
        var members = others == Others.SERVE ? List.of(SELF, PEER) : List.of(PEER);
        var found = Findings.atStart(null);
        while (true) {
            switch (StartDecision.decide(options, directory, found)) {
                case StartStep.Listen _ ->
                    found = found.afterListening(others == Others.SERVE ? CLAIM : null);
                case StartStep.Prepare _ -> found = found.afterPreparing();
                case StartStep.Survey _ -> found = found.afterSurvey(others == Others.EMPTY);
                case StartStep.Ask ask -> found = found.with(new Answer.States(ask.proofs().stream()
                        .map(proof -> new PeerState(PEER.http(), proof,
                                cluster == null ? "down" : null,
                                proof == Proof.TOKEN ? null : cluster, members, false))
                        .toList()));
                case StartStep.Join _ -> found = found.with(cluster == null
                        ? new Answer.NotYet("down")
                        : new Answer.Admitted(
                                new Result.Joined(member(9).id(), cluster, Bytes.EMPTY, members),
                                SecurityRecord.NONE));
                case StartStep.Replace replace -> {
                    return switch (replace.oldData()) {
                        case NONE -> "enter";
                        case DELETE -> "delete";
                        case SET_ASIDE -> "aside";
                    };
                }
                case StartStep.Refuse refuse when refuse
                        .cause() == StartStep.Refuse.Cause.REMOVAL -> {
                    return "removal";
                }
                case StartStep last -> {
                    return last.getClass().getSimpleName().toLowerCase(Locale.ROOT);
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"UNREACHED, Wait", "INVALID, Refuse", "CONFLICT, Refuse"})
    void listedNodeExitsIfItsClusterRefusesIt(Answer.Reason reason, String step) {
        var found = Findings.atStart(null).afterPreparing().with(new Answer.Rejected("no", reason));
        assertEquals(step, StartDecision.decide(options("second"), new Directory.Empty(), found)
                .getClass().getSimpleName());
    }

    @Test
    void corruptNodeAtAnotherAddressDoesNotJoin() {
        assertEquals("refuse",
                outcome(options("join"), corrupt(SELF.id(), member(5)), Others.SERVE));
    }

    @Test
    void successorAtTheOldAddressCountsOnlyIfThisDirectoryHasAskedForIt() {
        var replaced = corrupt(member(5).id(), SELF);
        assertEquals("removal", outcome(options("join"), replaced, Others.SERVE));
        assertEquals("aside", outcome(options("join"), replaced.afterAsking(), Others.SERVE));
    }

    @Test
    void newNodeUnderAnotherNameNeitherJoinsNorCreates() {
        var renamed = new StartOptions(DIR, Mode.NEW, "other", List.of(), Place.UNLISTED,
                Proof.NONE,
                false, false);
        assertEquals("refuse", outcome(renamed, new Directory.Empty(), Others.SERVE));
    }

    @Test
    void onlyAYoungSingleNodeOfTheSameNameYields() {
        var claim = new Claim(OTHER, "n1", PEER.http());
        var alone = cluster(null, List.of());
        long tenMinutes = Duration.ofMinutes(10).toMillis();
        assertTrue(StartDecision.yieldsTo(claim, alone, "n1", tenMinutes));
        assertFalse(StartDecision.yieldsTo(claim, alone, "n1", tenMinutes + 1));
        assertFalse(StartDecision.yieldsTo(claim, alone, "n1", 0), "the clock was set back");
        assertFalse(StartDecision.yieldsTo(claim, alone, "n2", 1));
        assertFalse(StartDecision.yieldsTo(CLAIM, alone, "n1", 1));
        assertFalse(StartDecision.yieldsTo(claim, cluster(null, List.of(PEER)), "n1", 1));
    }
}
