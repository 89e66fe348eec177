package org.bellwether.simulation;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.bellwether.api.Address;
import org.bellwether.api.Bytes;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.api.RespAddresses;
import org.bellwether.api.Result;
import org.bellwether.api.SecurityRecord;
import org.bellwether.server.config.PublicAddresses;
import org.bellwether.server.directory.CorruptDirectory;
import org.bellwether.server.directory.DirectoryCluster;
import org.bellwether.server.start.Answer;
import org.bellwether.server.start.Directory;
import org.bellwether.server.start.Findings;
import org.bellwether.server.start.PeerState;
import org.bellwether.server.start.Proof;
import org.bellwether.server.start.StartDecision;
import org.bellwether.server.start.StartOptions;
import org.bellwether.server.start.StartOptions.Mode;
import org.bellwether.server.start.StartOptions.Place;
import org.bellwether.server.start.StartStep;
import org.bellwether.server.transport.Claim;
import org.bellwether.simulation.world.Chance;
import org.bellwether.simulation.world.Trace;
import org.bellwether.simulation.world.World;
import org.jspecify.annotations.Nullable;
/// Machines whose supervisor starts a node again and again, while its directory is lost, its log is
/// corrupted, or it is removed. Each run has one spelling of the options.
///
/// The decisions are the real [StartDecision]. A cluster is only its list of members: [Simulation]
/// covers what happens within one, and [BootstrapSimulation] the messages of a survey.
final class StartSimulation {
    private static final long FAULTS_END = 60 * World.SECOND;
    private static final long END = FAULTS_END + 40 * World.SECOND;
    private static final long DIAL_INTERVAL = 500 * World.MILLI;
    private static final long LISTEN_TIME = 600 * World.MILLI;
    private static final long BEGIN_MILLIS = 1L << 40;

    /// Each removes one safeguard.
    enum StartBug {
        NONE, NEW_NODE_DOES_NOT_LISTEN, CLAIM_IS_NOT_NOTED, YOUNG_CLUSTER_GOES_ON, MEMBERS_ARE_STALE
    }

    private enum Content {
        EMPTY, INTACT, REMOVED, CORRUPT, WITHOUT_LOG
    }

    private final World world = new World(new Trace(60, false));
    private final Chance chance;
    private final StartBug bug;
    private final List<Host> hosts = new ArrayList<>();
    private int replacements;

    StartSimulation(long seed, StartBug bug) {
        this.chance = new Chance(seed);
        this.bug = bug;
        var mode = List.of(Mode.NEW, Mode.JOIN, Mode.BOOTSTRAP, Mode.LIST).get(chance.below(4));
        var proof = mode == Mode.LIST
                ? Proof.CA_KEY
                : List.of(Proof.NONE, Proof.CA_KEY, Proof.TOKEN).get(chance.below(3));
        int count = chance.between(3, 5);
        boolean rejoins = chance.percent(25);
        var cluster = new Cluster(0);
        for (int index = 0; index < count; index++) {
            hosts.add(new Host(index, optionsOf(index, count, mode, proof, rejoins)));
            hosts.getLast().become(cluster, cluster.add(hosts.getLast()));
        }
    }

    private static StartOptions optionsOf(int index, int count, Mode mode, Proof proof,
            boolean rejoins) {
        var dir = Path.of("data");
        var name = "n" + (index + 1);
        if (mode == Mode.NEW && index == 0) {
            return new StartOptions(dir, mode, name, List.of(), Place.UNLISTED,
                    proof == Proof.TOKEN ? Proof.MISSING : proof, false, false);
        }
        var contacts = IntStream.range(0, mode == Mode.NEW ? 1 : count)
                .mapToObj(each -> addressOf(each, 7401)).toList();
        if (mode == Mode.NEW || mode == Mode.JOIN)
            return new StartOptions(dir, Mode.JOIN, name, contacts, Place.UNLISTED, proof, rejoins,
                    false);
        return new StartOptions(dir, mode, name, contacts, index == 0 ? Place.FIRST : Place.OTHER,
                proof == Proof.TOKEN ? Proof.CA_KEY : proof, false, false);
    }

    private static Address addressOf(int host, int port) {
        return new Address("host" + host, port);
    }

    /// Returns the finished run.
    World run() {
        hosts.forEach(Host::restart);
        long interval = chance.between(2, 8) * World.SECOND;
        for (long at = chance.untilNext(interval); at < FAULTS_END; at += chance
                .untilNext(interval))
            world.at(at, this::injectFault);
        for (long at = 0; at < END; at += DIAL_INTERVAL)
            world.at(at, () -> hosts.forEach(Host::dial));
        world.runUntil(END);
        hosts.forEach(Host::checkAtEnd);
        return world;
    }

    int replacements() {
        return replacements;
    }

    private void injectFault() {
        var host = hosts.get(chance.percent(30) ? 0 : chance.below(hosts.size()));
        int kind = chance.below(100);
        world.note(host.index, "fault", null, kind);
        if (kind < 20) {
            host.isolatedUntil = world.now() + chance.between(1, 8) * World.SECOND;
        } else if (kind < 35) {
            hosts.stream().filter(Host::serves).findFirst()
                    .ifPresent(member -> member.cluster().remove(host));
        } else {
            if (kind < 60) host.disk = new Disk();
            if (kind >= 75 && host.disk.content != Content.EMPTY)
                host.disk.content = chance.percent(50) ? Content.CORRUPT : Content.WITHOUT_LOG;
            host.restart();
        }
    }

    private final class Cluster {
        final ClusterId id;
        final List<Member> members = new ArrayList<>();
        final List<Member> removed = new ArrayList<>();

        Cluster(long createdMillis) {
            id = new ClusterId(new UUID(createdMillis << 16, chance.number()));
        }

        Optional<Member> memberAt(Host host) {
            return members.stream().filter(member -> member.peer().equals(host.peer)).findAny();
        }

        Member add(Host host) {
            memberAt(host).ifPresent(members::remove);
            members.add(
                    new Member(new NodeId(new UUID(1, chance.number())), host.options.name(), true,
                            host.peer, host.http));
            return members.getLast();
        }

        void remove(Host host) {
            var member = memberAt(host).orElse(null);
            if (member == null || members.size() <= 2) return;
            members.remove(member);
            removed.add(member);
            if (host.disk.cluster == this) host.disk.removedAt = world.now();
        }

        boolean hasQuorum() {
            return 2 * hosts.stream().filter(host -> host.isMemberOf(this)).count() > members
                    .size();
        }
    }

    private static final class Disk {
        Content content = Content.EMPTY;
        @Nullable
        Cluster cluster;
        @Nullable
        Member node;
        boolean hasCreated;
        /// The node that a cluster has added for this disk's nonce.
        @Nullable
        Member successor;
        boolean hasAsked;
        @Nullable
        Claim noted;

        // Only the checks read these.
        boolean wasClaimed;
        long removedAt = Long.MAX_VALUE;
    }

    private final class Host {
        final int index;
        final StartOptions options;
        final Address http;
        final Address peer;
        Disk disk = new Disk();
        long isolatedUntil;
        /// Counts the processes, so that a crash cancels the steps of one.
        int process;
        boolean isRunning;
        boolean isListening;
        @Nullable
        Claim heard;
        Findings found = Findings.atStart(null);
        boolean isNew;
        long askedAt;
        @Nullable
        Cluster admitting;

        Host(int index, StartOptions options) {
            this.index = index;
            this.options = options;
            this.http = addressOf(index, 7401);
            this.peer = addressOf(index, 7501);
        }

        Cluster cluster() {
            return Objects.requireNonNull(disk.cluster);
        }

        boolean isConnected() {
            return world.now() >= isolatedUntil;
        }

        boolean isMemberOf(Cluster cluster) {
            return isRunning && isConnected() && cluster.members.contains(disk.node);
        }

        boolean serves() {
            return isRunning && isMemberOf(cluster()) && cluster().hasQuorum();
        }

        void become(Cluster cluster, Member node) {
            disk = new Disk();
            disk.content = Content.INTACT;
            disk.cluster = cluster;
            disk.node = node;
            isNew = true;
            found = found.again();
        }

        void restart() {
            process++;
            isRunning = false;
            isListening = false;
            isNew = false;
            found = Findings.atStart(disk.noted);
            after(chance.between(500, 3000) * World.MILLI, () -> {});
        }

        /// Takes the next step after this task, unless the process ends before.
        void after(long delay, Runnable task) {
            int own = process;
            world.after(delay, () -> {
                if (process != own) return;
                task.run();
                if (process == own) step();
            });
        }

        void soon(Runnable task) {
            after(chance.between(1, 300) * World.MILLI, task);
        }

        DirectoryCluster storedCluster() {
            var node = Objects.requireNonNull(disk.node);
            var peers = cluster().members.stream().filter(member -> !member.equals(node)).toList();
            return new DirectoryCluster(cluster().id, disk.hasCreated && peers.isEmpty(),
                    options.proof() != Proof.NONE, null, node, peers, List.of());
        }

        Directory directory() {
            if (disk.content == Content.EMPTY) return new Directory.Empty();
            var id = Objects.requireNonNull(disk.node).id();
            return switch (disk.content) {
                case INTACT ->
                    new Directory.Intact(storedCluster(), isNew, Directory.Listing.A_MEMBER);
                case REMOVED -> new Directory.Removed(id, cluster().id, "removed");
                default -> new Directory.Corrupt(new CorruptDirectory(options.dir(), "corrupt"),
                        cluster().id, disk.content == Content.CORRUPT ? id : null,
                        new PublicAddresses(http, peer, RespAddresses.NONE), disk.hasAsked);
            };
        }

        void step() {
            var step = StartDecision.decide(options, directory(), found);
            world.note(index, "decides", step, 0);
            switch (step) {
                case StartStep.Resume _ -> isRunning = true;
                case StartStep.Refuse _ -> restart();
                case StartStep.Wait _ -> after(DIAL_INTERVAL, () -> found = found.again());
                case StartStep.Prepare _ -> soon(() -> found = found.afterPreparing());
                case StartStep.Listen _ -> listen();
                case StartStep.Survey _ -> soon(() -> found = found.afterSurvey(
                        hosts.stream().allMatch(other -> other == this
                                || other.isConnected() && other.disk.content == Content.EMPTY)));
                case StartStep.Ask ask -> soon(() -> ask(ask));
                case StartStep.Join join -> soon(() -> found = found.with(join(join)));
                case StartStep.Replace replace -> soon(() -> replace(replace));
                case StartStep.Create _, StartStep.Restore _ -> soon(this::create);
            }
        }

        void listen() {
            heard = null;
            isListening = true;
            after(LISTEN_TIME, () -> {
                isListening = false;
                if (disk.content == Content.EMPTY && heard != null) {
                    disk.wasClaimed = true;
                    if (bug == StartBug.NEW_NODE_DOES_NOT_LISTEN) heard = null;
                    if (bug != StartBug.CLAIM_IS_NOT_NOTED) disk.noted = heard;
                }
                found = found.afterListening(heard);
            });
        }

        /// A running node dials all members, and learns of its removal from them.
        void dial() {
            if (!isRunning || !isConnected()) return;
            var own = cluster();
            if (!own.members.contains(disk.node)) {
                disk.content = Content.REMOVED;
                restart();
                return;
            }
            for (var other : hosts) {
                if (other == this || !other.isConnected()) continue;
                own.memberAt(other)
                        .ifPresent(member -> other.onClaim(new Claim(own.id, member.name(), http)));
            }
        }

        void onClaim(Claim claim) {
            if (isListening) heard = claim;
            if (isRunning && bug != StartBug.YOUNG_CLUSTER_GOES_ON
                    && StartDecision.yieldsTo(claim, storedCluster(), options.name(),
                            nowMillis())) {
                disk.noted = claim;
                restart();
            }
        }

        @Nullable
        Cluster servedAt(Address contact) {
            return hosts.stream()
                    .filter(host -> isConnected() && host.http.equals(contact) && host.serves())
                    .map(Host::cluster).findAny().orElse(null);
        }

        void ask(StartStep.Ask step) {
            askedAt = world.now();
            var states = new ArrayList<PeerState>();
            for (var proof : step.proofs()) {
                for (var contact : step.contacts())
                    states.add(stateOf(contact, proof));
            }
            found = found.with(new Answer.States(states));
        }

        PeerState stateOf(Address contact, Proof proof) {
            var served = servedAt(contact);
            if (served == null || proof == Proof.TOKEN) {
                return new PeerState(contact, proof, served == null ? "silent" : null, null,
                        List.of(),
                        false);
            }
            var members = new ArrayList<>(served.members);
            if (bug == StartBug.MEMBERS_ARE_STALE) members.addAll(served.removed);
            return new PeerState(contact, proof, null, served.id, members, false);
        }

        Answer join(StartStep.Join step) {
            disk.hasAsked = true;
            var cluster = step.contacts().stream().map(this::servedAt).filter(Objects::nonNull)
                    .findFirst().orElse(null);
            if (cluster == null) return new Answer.NotYet("silent");
            if (disk.removedAt < askedAt && !options.mayReturn())
                world.violated("a removed node has joined again");
            disk.removedAt = Long.MAX_VALUE;
            if (!cluster.members.contains(disk.successor)) disk.successor = cluster.add(this);
            if (chance.percent(20)) return new Answer.NotYet("the answer is lost");
            admitting = cluster;
            return new Answer.Admitted(
                    new Result.Joined(Objects.requireNonNull(disk.successor).id(),
                            cluster.id, Bytes.EMPTY, cluster.members),
                    SecurityRecord.NONE);
        }

        void replace(StartStep.Replace step) {
            var cluster = Objects.requireNonNull(admitting);
            var fate = switch (disk.content) {
                case EMPTY -> StartStep.OldData.NONE;
                case REMOVED -> StartStep.OldData.DELETE;
                default -> StartStep.OldData.SET_ASIDE;
            };
            boolean isChosen = disk.content == Content.REMOVED && options.proof() == Proof.TOKEN;
            if (step.oldData() != fate
                    || disk.cluster != null && disk.cluster != cluster && !isChosen)
                world.violated("data was given up that no other node has");
            replacements++;
            become(cluster, Objects.requireNonNull(disk.successor));
        }

        void create() {
            if (disk.wasClaimed) world.violated("a second cluster, although members have dialed");
            var cluster = new Cluster(nowMillis());
            become(cluster, cluster.add(this));
            disk.hasCreated = true;
        }

        void checkAtEnd() {
            for (var other : hosts) {
                if (!other.isRunning || other.cluster().memberAt(this).isEmpty()) continue;
                if (isRunning && cluster() != other.cluster() && storedCluster().isAlone())
                    world.violated("a second cluster serves beside the first");
                boolean hasSecret = options.proof() != Proof.MISSING;
                boolean knowsMember = options.mode() == Mode.NEW
                        || options.contacts().contains(other.http);
                boolean canReturn = disk.content == Content.EMPTY
                        ? hasSecret && knowsMember
                        : disk.cluster == other.cluster() && disk.content != Content.REMOVED
                                && disk.noted == null && disk.removedAt == Long.MAX_VALUE;
                if (!isRunning && canReturn && other.serves() && !hasSecondCluster())
                    world.violated("node " + index + " has not returned");
            }
        }
    }

    /// It has begun while its node was removed or cut off, and needs an operator.
    private boolean hasSecondCluster() {
        return hosts.stream().map(host -> host.disk.cluster).filter(Objects::nonNull).distinct()
                .count() > 1;
    }

    private long nowMillis() {
        return BEGIN_MILLIS + world.now() / World.MILLI;
    }
}
