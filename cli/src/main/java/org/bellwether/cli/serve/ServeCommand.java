package org.bellwether.cli.serve;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import org.bellwether.api.Address;
import org.bellwether.api.Consistency;
import org.bellwether.api.DuplicateNodeException;
import org.bellwether.api.Limits;
import org.bellwether.api.LostEntriesException;
import org.bellwether.api.RemovedException;
import org.bellwether.api.SecurityRecord;
import org.bellwether.cli.login.LocalNodes;
import org.bellwether.cli.login.LoginOptions;
import org.bellwether.cli.options.Addresses;
import org.bellwether.cli.options.AdvertiseOptions;
import org.bellwether.cli.options.DataFolders;
import org.bellwether.cli.options.DeadAfter;
import org.bellwether.cli.options.DropInOption;
import org.bellwether.cli.options.Durations;
import org.bellwether.cli.options.Flags;
import org.bellwether.cli.options.Listeners;
import org.bellwether.cli.options.NodeUrl;
import org.bellwether.cli.options.PasswordFile;
import org.bellwether.cli.options.RespReads;
import org.bellwether.cli.options.SecretFiles;
import org.bellwether.cli.options.Sizes;
import org.bellwether.cli.options.StorageKinds;
import org.bellwether.cli.options.Voters;
import org.bellwether.cli.options.WholeNumbers;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.cli.terminal.Failure;
import org.bellwether.cli.terminal.FailureReason;
import org.bellwether.frontend.security.Authority;
import org.bellwether.memory.MemoryBudget;
import org.bellwether.server.Server;
import org.bellwether.server.config.HeapSizer;
import org.bellwether.server.config.MemoryLimit;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.server.config.StorageKind;
import org.bellwether.server.folder.Bootstrap;
import org.bellwether.server.folder.FolderCluster;
import org.bellwether.server.folder.FolderOwner;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "serve",
        description = {
                "Runs one node.",
                "SIGTERM or Ctrl-C shuts it down gracefully; a leader first transfers leadership."})
public final class ServeCommand implements Runnable {
    @Option(names = "--config", paramLabel = "FILE",
            description = "Configuration file, with lines like `http = 127.0.0.1:7401`. Each option also has an environment variable, such as BELLWETHER_HTTP for --http. The command line overrides the environment, which overrides the file.")
    @SuppressWarnings("UnusedVariable") // OptionSources reads the file before the options are parsed.
    private @Nullable Path configFile;

    @Option(names = "--dir", paramLabel = "DIR",
            description = "Data directory (default: /var/lib/bellwether for root, otherwise ~/.local/share/bellwether).")
    private @Nullable Path folder;

    @Option(names = "--new",
            description = "Create a new one-node cluster. Ignored if the data directory already contains a node.")
    private boolean fresh;

    @Option(names = "--join", split = ",", paramLabel = "HOST:PORT",
            converter = NodeUrl.Converter.class,
            description = "Join a cluster through these HTTP addresses, if the data directory is empty. If a DNS name resolves to several IP addresses, all are tried. If no cluster exists yet, the node waits for `bell init` or --bootstrap.")
    private List<NodeUrl> join = List.of();

    @Mixin
    private BootstrapOptions bootstrap = new BootstrapOptions();

    @Mixin
    private DropInOption dropIn = new DropInOption();

    @Option(names = "--name", paramLabel = "NAME",
            description = "Short name of a new node (default: n1, or the next free name).")
    private String name = "";

    @Option(names = "--voters", paramLabel = "N", converter = Voters.class,
            description = "With --new or --bootstrap: target number of voters (default: 3). `bell voters` changes it later.")
    private @Nullable Integer voters;

    @Option(names = "--dead-after", paramLabel = "TIME", converter = DeadAfter.class,
            description = "Time after which this node, as the leader, replaces an unreachable voter with a caught-up replica, such as 90s (default: 10m; off or 0: never).")
    private Duration deadAfter = Duration.ofMinutes(10);

    @Option(names = "--storage", paramLabel = "ENGINE", converter = StorageKinds.class,
            description = "Storage engine: rocksdb (on disk, the default) or memory. It cannot be changed later.")
    private StorageKind storage = StorageKind.ROCKSDB;

    @Option(names = "--memory-limit", paramLabel = "SIZE", converter = Sizes.class,
            description = "Memory limit of the whole process, including the Java heap, such as 4g (default: half of the machine's RAM).")
    private @Nullable Long memoryLimit;

    @Option(names = "--snapshot-rate", paramLabel = "SIZE", converter = Sizes.class,
            description = "Bandwidth limit for sending snapshots, in bytes per second, such as 16m (default: 64m; 0: no limit).")
    private Long snapshotRate = 64L << 20;

    @Option(names = "--log-keep", paramLabel = "SIZE", converter = Sizes.class,
            description = "Amount of Raft log to retain for lagging replicas, such as 256m (default: 64m).")
    private Long logKeep = 64L << 20;

    @Option(names = "--log-keep-time", paramLabel = "TIME", converter = Durations.class,
            description = "Also retain log entries newer than this, up to 1 GiB (default: 60s).")
    private Duration logKeepTime = Duration.ofMinutes(1);

    @Option(names = "--script-time", paramLabel = "TIME", converter = Durations.class,
            description = "Time limit for Lua scripts while this node is the leader. A script that exceeds it is rolled back (default: 5s).")
    private Duration scriptTime = Limits.PROGRAM_TIME;

    @Option(names = "--http", paramLabel = "HOST:PORT",
            converter = Addresses.class,
            description = "Listening address for HTTP clients (default for a new node: 127.0.0.1:7401).")
    private @Nullable Address http;

    @Option(names = "--resp", paramLabel = "HOST:PORT", converter = RespAddress.Converter.class,
            description = "Listening address for Redis clients, or none (default: 127.0.0.1:6401).")
    private @Nullable RespAddress respOption;

    @Option(names = "--advertise-resp", paramLabel = "HOST:PORT", converter = Addresses.class,
            description = "Address to advertise to Redis clients instead of --resp.")
    private @Nullable Address advertiseResp;

    @Mixin
    private EtcdOptions etcd = new EtcdOptions();

    @Option(names = "--resp-cluster", paramLabel = "HOST:PORT",
            converter = RespAddress.Converter.class,
            description = "Listening address for Redis Cluster clients, or none (the default). They are redirected to the leader, and can read from replicas after READONLY.")
    private RespAddress respCluster = RespAddress.NONE;

    @Option(names = "--advertise-resp-cluster", paramLabel = "HOST:PORT",
            converter = Addresses.class,
            description = "Address to advertise to Redis Cluster clients instead of --resp-cluster.")
    private @Nullable Address advertiseRespCluster;

    @Option(names = "--resp-sentinel", paramLabel = "HOST:PORT",
            converter = RespAddress.Converter.class,
            description = "Listening address that identifies itself as a Redis Sentinel, or none (the default). Only clients that check this need it; the others can use --resp as their Sentinel.")
    private RespAddress respSentinel = RespAddress.NONE;

    @Option(names = "--open-sentinel",
            description = "Tell Sentinel clients the addresses of the nodes without authentication, on --resp and --resp-sentinel.")
    private boolean openSentinel;

    @Option(names = "--resp-reads", paramLabel = "LEVEL", converter = RespReads.class,
            description = "Default read consistency for Redis clients: linearizable (the default), lease (faster on the leader after `bell lease on`), or local (no quorum needed, possibly stale).")
    private Consistency respReads = Consistency.LINEARIZABLE;

    @Option(names = "--resp-cluster-reads", paramLabel = "LEVEL", converter = RespReads.class,
            description = "Like --resp-reads, for Redis Cluster clients.")
    private Consistency respClusterReads = Consistency.LINEARIZABLE;

    @Option(names = "--resp-password-file", paramLabel = "FILE",
            description = "Read the password that Redis clients must send with AUTH from the first line of this file.")
    private @Nullable Path respPasswordFile;

    @Option(names = "--resp-plain",
            description = "In a secure cluster, also accept Redis clients without TLS. They must still authenticate, but their passwords and data are not encrypted.")
    private boolean respPlain;

    @Option(names = "--resp-flush",
            description = "Allow FLUSHALL, which deletes the keys of all databases, and FLUSHDB. The setting allow-flushdb allows only FLUSHDB.")
    private boolean respFlush;

    @Option(names = "--resp-master-name", paramLabel = "NAME",
            description = "Master name for Redis Sentinel clients, in addition to mymaster.")
    private String respMasterName = "mymaster";

    @Option(names = "--resp-all-masters",
            description = "Report role:master to Redis clients on every node, for clients that refuse to write to a replica. Clients that are given several addresses may refuse two masters.")
    private boolean respAllMasters;

    @Option(names = "--resp-cluster-all-masters",
            description = "Like --resp-all-masters, for Redis Cluster clients.")
    private boolean respClusterAllMasters;

    @Option(names = "--peer", paramLabel = "HOST:PORT",
            converter = Addresses.class,
            description = "Listening address for other nodes (default for a new node: 127.0.0.1:7501).")
    private @Nullable Address peer;

    @Mixin
    private AdvertiseOptions advertise = new AdvertiseOptions();

    @Mixin
    private SecurityOptions security = new SecurityOptions();

    @Mixin
    private PlacementOptions placement = new PlacementOptions();

    @Mixin
    private Rejoining rejoining = new Rejoining();

    @Option(names = "--http-hosts", split = ",", paramLabel = "NAME",
            description = "Host names that browsers may use for this node, in addition to localhost and the advertised hosts. Other clients can use any name.")
    private List<String> httpHosts = List.of();

    @Option(names = "--http-origins", split = ",", paramLabel = "ORIGIN",
            description = "Origins that may call the HTTP API from a browser (CORS), such as https://ui.example (default: none).")
    private List<String> httpOrigins = List.of();

    @Option(names = "--drain", paramLabel = "TIME", converter = Durations.class,
            description = "On shutdown, fail /readyz but keep serving for this long, so that load balancers can drain the node (default: 2s). A second signal skips the wait.")
    private Duration drain = Duration.ofSeconds(2);

    @Option(names = "--dev-console", hidden = true, split = ",",
            description = "For `bell dev`: the origin of its controls, and those of its nodes.")
    private List<String> devOrigins = List.of();

    @Option(names = "--until-eof", hidden = true,
            description = "Stop when standard input ends, so that a node of `bell dev` ends with it.")
    private boolean untilEof;

    /// The data folder and the address for Redis clients, from the options or the defaults.
    private Path dir = Path.of("");
    private RespAddress resp = new RespAddress(Addresses.DEFAULT_RESP);
    private @Nullable NextStart nextStart;
    private StartSteps steps = StartSteps.NONE;

    /// @param arguments `serve` with all options
    /// @throws Failure if one is invalid
    public static ServeCommand parse(List<String> arguments) {
        var line = new CommandLine(new ServeCommand()).setExpandAtFiles(false);
        WholeNumbers.register(line);
        Flags.register(line);
        try {
            line.parseArgs(arguments.stream().skip(1).toArray(String[]::new));
            return line.getCommand();
        } catch (CommandLine.ParameterException invalid) {
            throw new Failure(Exit.USAGE, String.valueOf(invalid.getMessage()));
        }
    }

    /// Runs the node for another command.
    public void run(StartSteps added) {
        steps = added;
        run();
    }

    @Override
    public void run() {
        // Must be set before the first logger is created. A property of the user wins.
        if (System.getProperty("org.slf4j.simpleLogger.defaultLogLevel") == null)
            System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "info");
        var output = LogOutput.install();
        followChangedNames();
        if (untilEof) Thread.ofPlatform().daemon().name("eof").start(ServeCommand::exitAtEof);
        try {
            serve(LoggerFactory.getLogger("bell"), output);
        } catch (StartException refused) {
            throw new Failure(refused.getCause() instanceof RemovedException
                    ? Exit.REMOVED
                    : Exit.USAGE, FailureReason.of(refused));
        } finally {
            // The node has not started, and the error message must not wait behind the log.
            output.uninstall();
        }
    }

    /// Java would use an address for 30 s after it was looked up, and an error for 10 s. Nodes in
    /// containers get new addresses at each start, so the others must look them up again.
    private static void followChangedNames() {
        Security.setProperty("networkaddress.cache.ttl", "1");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
    }

    /// Lets the node check its next start while it runs.
    ///
    /// @param arguments reads the configuration file again, and returns `serve` with all options
    public void checkNextStartWith(Supplier<List<String>> arguments) {
        nextStart = new NextStart(this, arguments);
    }

    /// @throws Failure if these options, or a file that they name, would stop the node's next start
    void checkRestartOf(ServeCommand running) {
        checkCombination();
        security.checkRestartOf(running.security);
        etcd.check();
        if (respPasswordFile != null && !SecretFiles.isStream(respPasswordFile))
            PasswordFile.ofPorts(respPasswordFile);
    }

    /// @throws Failure if an empty node with these options could not join a cluster with these CAs
    void checkJoin(List<Authority> authorities) {
        security.secrets().checkAgainst(authorities, !join.isEmpty());
    }

    private void checkCombination() {
        if (fresh && !join.isEmpty())
            throw new Failure(Exit.USAGE,
                    "--new creates a cluster, and --join joins one; use only one of them");
        bootstrap.check(!join.isEmpty());
        if (voters != null && !fresh && !bootstrap.isEnabled()) {
            throw new Failure(Exit.USAGE, "--voters needs --new or --bootstrap;"
                    + " `bell voters N` changes the target of an existing cluster");
        }
        rejoining.check(!join.isEmpty());
    }

    private void serve(Logger log, LogOutput output) throws StartException {
        checkCombination();
        dir = folder();
        try (var owner = FolderOwner.keep(dir)) {
            if (owner.user() != null) {
                log.warn("{} belongs to user {}; run the node as that user. Files that root creates"
                        + " go to that user only when the node stops", dir, owner.user());
            }
            rejoining.eraseIfRemoved(dir, () -> security.contacts(join), log);
            serve(log, output, owner);
        }
    }

    private void serve(Logger log, LogOutput output, FolderOwner owner) throws StartException {
        boolean isNew = (fresh || !join.isEmpty()) && !Bootstrap.isNode(dir);
        // Members and replacements start despite a mistake, which may have reached all nodes.
        if (isNew && fresh) bootstrap.declaration();
        var contacts = isNew && !fresh ? security.contacts(join) : null;
        var host = chooseAddresses(isNew, contacts != null && contacts.isInvited());
        var etcdAddress = etcd.address(host);
        var config = steps.adjust(config(etcdAddress));
        var warning = heapWarning(MemoryBudget.ofProcess().heapBytes());
        if (warning != null) log.warn("{}", warning);
        if (isNew) {
            config = config.withAddresses(http == null ? Addresses.DEFAULT_HTTP : http,
                    peer == null ? Addresses.DEFAULT_PEER : peer);
        }
        new Listeners().add("--http", config.http()).add("--peer", config.peer())
                .add("--resp", resp.address()).add("--resp-cluster", respCluster.address())
                .add("--resp-sentinel", respSentinel.address()).add("--etcd", etcdAddress);
        prepareFolder(config);
        if (contacts != null) {
            new Joining(new NewNode(config, name, contacts, bootstrap, votersTarget(),
                    dropIn.isGiven()), log).join();
        } else if (isNew && !Bootstrap.isNode(dir)) {
            createCluster(config);
        }
        FolderCluster.Check check = steps::refusalOf;
        var server = Server.start(config, why -> {
            if (rejoining.idleAfter(why, log)) return;
            owner.close();
            halt(log, output, why);
        }, isNew ? check : check.andThen(checkOfMember(log)), steps::beforeClients);
        owner.ignoreSignals();
        if (host != null) ListenHost.remember(dir, host);
        bootstrap.watchClusterFile(server);
        HeapSizer.start();
        if (nextStart != null) nextStart.addChecksTo(server);
        rejoining.started(server);
        var signals = StopSignals.install();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            log.info("stopping");
            server.reportStopping();
            signals.awaitSecond(drain);
            server.close();
            owner.close();
            log.info("stopped");
            output.awaitWritten();
        }, "stop"));
        var self = server.self();
        var others = (resp.address() == null ? "" : ", redis on " + resp.address())
                + (respCluster.address() == null
                        ? ""
                        : ", redis cluster on " + respCluster.address())
                + (respSentinel.address() == null
                        ? ""
                        : ", redis sentinel on " + respSentinel.address())
                + (etcdAddress == null ? "" : ", etcd on " + etcdAddress);
        var login = LoginOptions.ofNode(LocalNodes.in(dir));
        System.out.println("serving %s on %s://%s%s, peers on %s, data in %s, process %d"
                .formatted(self.name(), login.tls() == null ? "http" : "https",
                        describe(server.http(), self.http()), others,
                        describe(server.peer(), self.peer()), dir, ProcessHandle.current().pid()));
        if (isNew && !join.isEmpty()) {
            Thread.ofPlatform().daemon().name("join-progress")
                    .start(new JoinProgress(self.name(), server.http(), login));
        }
        awaitSignal();
    }

    private void prepareFolder(ServerConfig config) throws StartException {
        steps.prepareFolder(!join.isEmpty(), other -> {
            createCluster(config.withDir(other));
            return config;
        });
    }

    private FolderCluster.Check checkOfMember(Logger log) {
        var contacts = NodeUrl.addresses(join);
        var check = new CopyCheck(dir, contacts, bootstrap.isEnabled());
        if (contacts.isEmpty()) return check;
        return check.andThen(new JoinCheck(dir, contacts, hasToken(), bootstrap.isEnabled(), log));
    }

    /// A node that has joined needs no token, so its file may be gone.
    private boolean hasToken() {
        try {
            return security.contacts(join).isInvited();
        } catch (Failure unreadable) {
            return false;
        }
    }

    private Path folder() {
        var found = folder == null ? DataFolders.ofNode(System.getenv()) : folder;
        if (found != null) return found;
        throw new Failure(Exit.USAGE,
                "there is no home directory for the node's data: add --dir DIR");
    }

    /// Fills in the addresses that no option sets.
    ///
    /// @param hasToken whether the node joins a secure cluster
    /// @return the host for all ports; null if there is none
    private @Nullable String chooseAddresses(boolean isNew, boolean hasToken) {
        var host = security.listen();
        if (host == null && hasToken && http == null && peer == null)
            host = SecurityOptions.addressTowards(join);
        if (host != null) {
            if (http == null) http = new Address(host, Addresses.DEFAULT_HTTP.port());
            if (peer == null) peer = new Address(host, Addresses.DEFAULT_PEER.port());
        } else if (!isNew) {
            host = ListenHost.remembered(dir);
        }
        var usual = Addresses.DEFAULT_RESP;
        resp = respOption == null
                ? new RespAddress(host == null ? usual : new Address(host, usual.port()))
                : respOption;
        return host;
    }

    private int votersTarget() {
        return voters == null ? Bootstrap.VOTERS_TARGET : voters;
    }

    private void createCluster(ServerConfig config) throws StartException {
        var node = name.isEmpty() ? "n1" : name;
        int target = votersTarget();
        var settings = bootstrap.firstSettings(dropIn.isGiven());
        if (steps.securesSilently()) {
            var _ = security.createCluster(config, node, target, settings);
        } else if (security.createsSecureCluster()) {
            System.out.println(security.createCluster(config, node, target, settings));
        } else {
            Bootstrap.createCluster(List.of(Bootstrap.firstNode(config, node)), target,
                    SecurityRecord.NONE, settings);
        }
    }

    /// Returns a warning if the heap is too small for a node, or null.
    public static @Nullable String heapWarning(long bytes) {
        // Some garbage collectors report less than the configured size.
        if (bytes >= Limits.HEAP_BYTES_MIN / 16 * 15) return null;
        // The smallest --memory-limit gives half of the recommended heap.
        var effect = bytes >= Limits.HEAP_BYTES_MIN / 32 * 15
                ? "limits are lower, and large requests wait for memory or are rejected more often"
                : "under load the node may run out of memory and halt";
        return ("a heap of %d MB is small: %s; give the node at least 1 GB (--memory-limit),"
                + " or its heap %d MB (JDK_JAVA_OPTIONS=-Xmx%3$dm)")
                .formatted(bytes >> 20, effect, Limits.HEAP_BYTES_MIN >> 20);
    }

    private static String describe(Address bound, Address advertised) {
        return bound.equals(advertised)
                ? advertised.toString()
                : bound + " (announced as " + advertised + ")";
    }

    private ServerConfig config(@Nullable Address etcdAddress) {
        try {
            var config = new ServerConfig(dir, http, peer, false).withSecurity(security.config())
                    .withDeadAfter(deadAfter)
                    .withPlacement(placement.placement())
                    .withStorage(storage)
                    .withMemory(memoryLimit == null
                            ? MemoryLimit.ofMachine(storage)
                            : MemoryLimit.of(memoryLimit, storage))
                    .withSnapshotRate(snapshotRate)
                    .withScriptTime(scriptTime)
                    .withLogKeep(logKeep, logKeepTime);
            config = etcd.addTo(advertise.of(config), etcdAddress)
                    .withBrowsers(httpHosts, httpOrigins).inDevCluster(devOrigins);
            var password = respPasswordFile == null ? null : PasswordFile.ofPorts(respPasswordFile);
            if (resp.address() != null) {
                config = config.withResp(resp.address(), advertiseResp, respReads, password);
            } else if (advertiseResp != null) {
                throw new IllegalArgumentException(
                        "--advertise-resp needs a listening address in --resp");
            }
            if (respCluster.address() != null) {
                config = config.withRespCluster(respCluster.address(), advertiseRespCluster,
                        respClusterReads, password);
            } else if (advertiseRespCluster != null) {
                throw new IllegalArgumentException(
                        "--advertise-resp-cluster needs a listening address in --resp-cluster");
            }
            if (respSentinel.address() != null)
                config = config.withRespSentinel(respSentinel.address(), password);
            if (openSentinel) config = config.withOpenSentinel();
            if (respPlain) config = config.withRespPlain();
            config = config.withRespMasters(respMasterName, respAllMasters, respClusterAllMasters);
            return respFlush ? config.withRespFlush() : config;
        } catch (IllegalArgumentException refused) {
            throw new Failure(Exit.USAGE, String.valueOf(refused.getMessage()));
        }
    }

    /// The node has already stopped sending. `Runtime.halt` skips the shutdown hook, which would wait for the loop that
    /// calls this method.
    private static void halt(Logger log, LogOutput output, Throwable why) {
        boolean removed = why instanceof RemovedException;
        if (why instanceof RemovedException replaced && replaced.successor() != null) {
            log.error("{}", why.getMessage());
        } else if (removed) {
            log.info("{}", why.getMessage());
        } else {
            log.error("the node halted: {}",
                    why instanceof LostEntriesException || why instanceof DuplicateNodeException
                            ? why.getMessage()
                            : why.toString());
        }
        output.awaitWritten();
        Runtime.getRuntime().halt(removed ? Exit.REMOVED : Exit.HALTED);
    }

    private static void exitAtEof() {
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException gone) {
            // The parent process has ended.
        }
        System.exit(Exit.OK);
    }

    private static void awaitSignal() {
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
    }
}
