package org.bellwether.server.start;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bellwether.api.Address;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Member;
import org.bellwether.raft.Lineage;
import org.bellwether.server.directory.ClaimNote;
import org.bellwether.server.directory.DirectoryCluster;
import org.bellwether.server.directory.RecoveryAdvice;
import org.bellwether.server.start.Directory.Listing;
import org.bellwether.server.start.StartOptions.Mode;
import org.bellwether.server.start.StartOptions.Place;
import org.bellwether.server.start.StartStep.OldData;
import org.bellwether.server.start.StartStep.Refuse.Cause;
import org.bellwether.server.transport.Claim;
import org.jspecify.annotations.Nullable;
/// The rules of a node's start. They have no state and no side effects, so the simulation runs them.
///
/// * A node creates a cluster only if no member dials it, or if all listed nodes are empty.
/// * Data is deleted or moved only after a cluster has added the new node. That proves a commit
///   while this node was silent, so a majority of the others has every earlier committed entry.
///   `/readyz` proves less, because a node reports it for a while after it has lost its quorum.
/// * A removed node stays out, unless the options say that it belongs to the cluster.
public final class StartDecision {
    /// After this time, a cluster that dials a single node more likely means an earlier owner of its
    /// address.
    private static final Duration YOUNG = Duration.ofMinutes(10);

    private StartDecision() {}

    public static StartStep decide(StartOptions options, Directory directory, Findings found) {
        return switch (directory) {
            case Directory.Empty _ -> ofEmpty(options, found);
            case Directory.Intact intact -> ofIntact(options, intact, found);
            case Directory.Removed removed -> ofRemoved(options, removed, found.last());
            case Directory.Corrupt corrupt -> ofCorrupt(options, corrupt, found);
        };
    }

    /// Whether the only member of a running cluster must stop, because the cluster that has dialed it
    /// was silent at its start.
    ///
    /// @param name of that member
    public static boolean yieldsTo(Claim claim, DirectoryCluster own, String name, long nowMillis) {
        // The ID begins with the time of its creation.
        long ageMillis = nowMillis - (own.id().uuid().getMostSignificantBits() >>> 16);
        return own.isAlone() && own.removed().isEmpty() && ageMillis >= 0
                && ageMillis < YOUNG.toMillis() && claim.name().equals(name)
                && !claim.cluster().equals(own.id());
    }

    private static StartStep ofEmpty(StartOptions options, Findings found) {
        if (options.mode() == Mode.RESUME)
            return new StartStep.Refuse(RecoveryAdvice.forNoNode(options.dir()));
        if (options.mode() == Mode.NEW) return ofNew(options, found);
        if (!found.isPrepared()) return new StartStep.Prepare(options.mode() == Mode.LIST);
        return switch (found.last()) {
            case Answer.Admitted admitted -> new StartStep.Replace(admitted, OldData.NONE);
            case Answer.AllEmpty _ ->
                options.restores() ? new StartStep.Restore() : new StartStep.Create();
            case Answer.NotYet(var why) -> awaitCluster(options, found, why);
            // A TLS handshake also fails if the other node closes its port to start the cluster.
            case Answer.Rejected(var why, var reason) when options.listsAllNodes()
                    && reason == Answer.Reason.UNREACHED ->
                awaitCluster(options, found, why);
            case Answer.Rejected(var why, var reason) ->
                new StartStep.Refuse("could not join: " + why,
                        reason == Answer.Reason.CONFLICT ? Cause.CONFLICT : Cause.USAGE);
            default -> new StartStep.Join(options.contacts(), options.proof());
        };
    }

    private static StartStep awaitCluster(StartOptions options, Findings found, String why) {
        return options.place() == Place.FIRST && !found.hasSurveyed()
                ? new StartStep.Survey()
                : new StartStep.Wait("could not join yet, retrying: " + why);
    }

    private static StartStep ofNew(StartOptions options, Findings found) {
        if (!found.hasListened()) return new StartStep.Listen();
        var claim = found.claim();
        if (claim == null)
            return found.isPrepared() ? new StartStep.Create() : new StartStep.Prepare(true);
        var said = "not creating a second cluster: " + claim.describe();
        var advice = ". To join that cluster, " + RecoveryAdvice.JOIN_INSTEAD
                + ". If it is gone for good, delete " + ClaimNote.in(options.dir());
        // Under another name, the address may only have been reused.
        if (!claim.name().equals(options.nameAsFirst()) || options.proof() == Proof.MISSING
                || claim.http().port() == 0)
            return new StartStep.Refuse(said + advice);
        if (!found.isPrepared()) return new StartStep.Prepare(false);
        return switch (found.last()) {
            case Answer.Admitted admitted -> new StartStep.Replace(admitted, OldData.NONE);
            case Answer.NotYet(var why) ->
                new StartStep.Wait(said + ", and this node could not join yet: " + why + advice);
            case Answer.Rejected(var why, var _) ->
                new StartStep.Refuse(said + ", and this node could not join: " + why + advice);
            default -> new StartStep.Join(List.of(claim.http()), options.proof());
        };
    }

    private static StartStep ofIntact(StartOptions options, Directory.Intact node, Findings found) {
        if (node.isNew()) return new StartStep.Resume();
        var claim = found.claim();
        if (claim != null && node.cluster().isAlone())
            return new StartStep.Refuse(RecoveryAdvice.forSecondCluster(options.dir(), claim));
        var copy = refusalOfCopy(options, node);
        if (copy != null) return new StartStep.Refuse(copy);
        return switch (options.mode()) {
            case RESUME, NEW -> new StartStep.Resume();
            case JOIN, BOOTSTRAP -> ofJoined(options, node.cluster(), found.last());
            case LIST -> ofListed(options, node.cluster(), found);
        };
    }

    /// A copy has the ID and the CA of its original, and the addresses of the other members. A
    /// supervisor starts it again and again, so it would take the original's place when that restarts.
    private static @Nullable String refusalOfCopy(StartOptions options, Directory.Intact node) {
        var change = node.cluster().change();
        if (change == null) return null;
        // An only member dials no other node, and its `--join` can name only itself.
        boolean isOtherInstallation = change.members().size() > 1 && (options.listsAllNodes()
                ? node.listing() != Listing.A_MEMBER
                : node.listing() == Listing.ONLY_THIS_NODE);
        return change.copyNote() == null && !isOtherInstallation
                ? null
                : RecoveryAdvice.forCopy(options.dir(), node.cluster().id(), change);
    }

    /// A node that has created a cluster for itself alone was probably started once for a try. Every
    /// other node starts without asking: a contact of another cluster must not stop its members.
    private static StartStep ofJoined(StartOptions options, DirectoryCluster cluster, Answer last) {
        if (!cluster.isAlone()) return new StartStep.Resume();
        if (options.proof() == Proof.TOKEN && !cluster.isSecure())
            return refuseToJoin(options, cluster, "the token");
        if (!(last instanceof Answer.States(var peers)))
            return new StartStep.Ask(options.contacts(), List.of(Proof.OWN));
        for (var peer : peers) {
            if (peer.isOfOtherClusterThan(cluster.id()))
                return refuseToJoin(options, cluster, "the node at " + peer.node());
        }
        return new StartStep.Resume();
    }

    private static StartStep refuseToJoin(StartOptions options, DirectoryCluster cluster,
            String other) {
        return new StartStep.Refuse(options.dir() + " holds cluster " + cluster.id() + ", but "
                + other
                + " belongs to another cluster. To join, stop the node and move the directory aside."
                + " To keep the cluster in the directory, omit --join");
    }

    /// The only member of a cluster is its own majority, and its disk cannot tell whether another
    /// listed node serves under the same name: it may be an old copy, or one of two imports from
    /// Redis. So it waits at each start, until all other listed nodes run and are empty or removed.
    private static StartStep ofListed(StartOptions options, DirectoryCluster cluster,
            Findings found) {
        if (found.last() instanceof Answer.States(var peers)) {
            var refusal = refusalBeside(cluster.id(), peers);
            return refusal == null ? new StartStep.Resume() : new StartStep.Refuse(refusal);
        }
        if (cluster.peers().isEmpty() && options.contacts().size() > 1
                && !(found.last() instanceof Answer.AllEmpty)) {
            return found.hasSurveyed()
                    ? new StartStep.Wait(
                            "this node has data, and serves it once the other listed nodes"
                                    + " run and are empty. If they are gone for good, list only this node")
                    : new StartStep.Survey();
        }
        var strangers = strangersOf(options, cluster);
        return strangers.isEmpty()
                ? new StartStep.Resume()
                : new StartStep.Ask(strangers, List.of(options.proof()));
    }

    /// Returns the listed nodes that are no members.
    public static List<Address> strangersOf(StartOptions options, DirectoryCluster cluster) {
        var members = Stream.concat(Stream.of(cluster.self()), cluster.peers().stream())
                .map(member -> member.peer().host().toLowerCase(Locale.ROOT)).toList();
        return options.contacts().stream().filter(node -> !members.contains(node.host())).toList();
    }

    /// Returns why a listed node must stop while these strangers run, as after an old volume has come
    /// back; null if it need not.
    public static @Nullable String refusalBeside(ClusterId own, List<PeerState> strangers) {
        for (var stranger : strangers) {
            var other = stranger.cluster();
            // After a recovery, the nodes of the old cluster stop by themselves.
            if (!stranger.serves() || other == null || other.equals(own)
                    || Lineage.succeeds(own, other))
                continue;
            return "this node belongs to cluster " + own + ", but the listed node "
                    + stranger.node() + " serves cluster " + other + ". Choose the data to keep,"
                    + " and move the data directories of the other cluster aside";
        }
        return null;
    }

    /// Until its cluster serves, the node may have the last copy of the data.
    private static StartStep ofRemoved(StartOptions options, Directory.Removed removed,
            Answer last) {
        if (!options.mayReturn())
            return new StartStep.Refuse(removed.refusal(), Cause.REMOVAL);
        var waiting = "this node was removed, and keeps its data until it has joined again: ";
        return switch (last) {
            case Answer.Admitted admitted -> new StartStep.Replace(admitted, OldData.DELETE);
            case Answer.NotYet(var why) -> new StartStep.Wait(waiting + why);
            case Answer.Rejected(var why, var _) -> new StartStep.Wait(waiting + why);
            case Answer.States(var peers) -> {
                // With a token, the operator has chosen the cluster.
                var join = joinThrough(peers, peer -> peer.proof() == Proof.TOKEN
                        || peer.servesDataOf(removed.cluster()));
                if (join != null) yield join;
                yield new StartStep.Wait(waiting + objectionOf(peers) + (peers.stream()
                        .anyMatch(PeerState::serves)
                                ? ". To join that one, stop this node and move the content of "
                                        + options.dir() + " aside"
                                : ""));
            }
            default -> new StartStep.Ask(options.contacts(), proofsOfFormerMember(options));
        };
    }

    /// A recovered cluster does not count here, because it may lack writes that this node has.
    private static StartStep ofCorrupt(StartOptions options, Directory.Corrupt corrupt,
            Findings found) {
        var waiting = "this node keeps its data, and waits for its cluster: ";
        return switch (found.last()) {
            case Answer.Admitted admitted -> admitted.node().cluster().equals(corrupt.cluster())
                    ? new StartStep.Replace(admitted, OldData.SET_ASIDE)
                    : new StartStep.Wait(waiting + "the token belongs to another cluster, "
                            + admitted.node().cluster());
            case Answer.NotYet(var why) -> new StartStep.Wait(waiting + why);
            case Answer.Rejected(var why, var _) -> new StartStep.Wait(waiting + why);
            case Answer.States(var peers) -> {
                var step = returnThrough(peers, options, corrupt);
                if (step != null) yield step;
                yield found.hasListened()
                        ? new StartStep.Wait(waiting + objectionOf(peers))
                        : new StartStep.Listen();
            }
            default -> {
                var contacts = contactsOf(options, corrupt, found.claim());
                if (!contacts.isEmpty())
                    yield new StartStep.Ask(contacts, proofsOfFormerMember(options));
                yield found.hasListened()
                        ? new StartStep.Refuse(corrupt.corruption().refusalBecause(
                                "it knows no other node, and none dials " + corrupt.self().peer()))
                        : new StartStep.Listen();
            }
        };
    }

    private static List<Address> contactsOf(StartOptions options, Directory.Corrupt corrupt,
            @Nullable Claim claim) {
        var dialing = claim != null && claim.cluster().equals(corrupt.cluster())
                ? Stream.of(claim.http())
                : Stream.<Address>empty();
        return Stream.concat(options.contacts().stream(), dialing).distinct()
                .filter(node -> node.port() != 0 && !node.equals(corrupt.self().http())).toList();
    }

    /// Returns null if no peer serves the node's cluster.
    private static @Nullable StartStep returnThrough(List<PeerState> peers, StartOptions options,
            Directory.Corrupt corrupt) {
        for (var peer : peers) {
            if (!peer.serves() || !corrupt.cluster().equals(peer.cluster())) continue;
            var refusal = options.mayReturn() ? null : refusalOfFormer(corrupt, peer.members());
            return refusal == null
                    ? new StartStep.Join(List.of(peer.node()), peer.proof())
                    : refusal;
        }
        // A token shows neither the cluster's ID nor a removal.
        return options.mayReturn() && peers.stream().noneMatch(peer -> peer.serves()
                && peer.cluster() != null)
                        ? joinThrough(peers, peer -> peer.proof() == Proof.TOKEN)
                        : null;
    }

    /// The corrupt log may hide a removal. The leader has confirmed these members, and a removal that
    /// comes later has the same effect as one of the old ID just after the join.
    ///
    /// @return null if the node still has its place
    private static @Nullable StartStep refusalOfFormer(Directory.Corrupt corrupt,
            List<Member> members) {
        var id = corrupt.node();
        var old = members.stream().filter(member -> member.id().equals(id)).findAny().orElse(null);
        boolean hasPlace = members.stream()
                .anyMatch(member -> member.peer().equals(corrupt.self().peer())
                        && (id == null || corrupt.hasAsked() || member.equals(old)));
        if (hasPlace) return null;
        var corruption = corrupt.corruption();
        if (old != null) {
            return new StartStep.Refuse(
                    corruption.refusalBecause("its cluster knows it at " + old.peer()
                            + ", and its options give it " + corrupt.self().peer()));
        }
        return id == null
                ? new StartStep.Refuse(corruption.refusalBecause("no member has the peer address "
                        + corrupt.self().peer() + ": it was removed, or it had another address"))
                : new StartStep.Refuse(corruption.refusalBecause("it was removed from the cluster"),
                        Cause.REMOVAL);
    }

    private static List<Proof> proofsOfFormerMember(StartOptions options) {
        return options.proof() == Proof.TOKEN || options.proof() == Proof.CA_KEY
                ? List.of(Proof.OWN, options.proof())
                : List.of(Proof.OWN);
    }

    private static @Nullable StartStep joinThrough(List<PeerState> peers,
            Predicate<PeerState> isFit) {
        return peers.stream().filter(PeerState::serves).filter(isFit).findFirst()
                .map(peer -> new StartStep.Join(List.of(peer.node()), peer.proof())).orElse(null);
    }

    private static String objectionOf(List<PeerState> peers) {
        return peers.stream().filter(peer -> !peer.serves() || peer.cluster() != null)
                .map(PeerState::objection).distinct().collect(Collectors.joining("; "));
    }
}
