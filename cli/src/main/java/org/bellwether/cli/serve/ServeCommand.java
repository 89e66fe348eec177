package org.bellwether.cli.serve;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import org.bellwether.api.Address;
import org.bellwether.api.DuplicateNodeException;
import org.bellwether.api.Limits;
import org.bellwether.api.LostEntriesException;
import org.bellwether.api.RemovedException;
import org.bellwether.api.SecurityRecord;
import org.bellwether.cli.logging.NodeLog;
import org.bellwether.cli.login.LocalNodes;
import org.bellwether.cli.login.LoginOptions;
import org.bellwether.cli.options.Flags;
import org.bellwether.cli.options.NodeUrl;
import org.bellwether.cli.options.WholeNumbers;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.cli.terminal.Failure;
import org.bellwether.cli.terminal.FailureReason;
import org.bellwether.memory.MemoryBudget;
import org.bellwether.server.Server;
import org.bellwether.server.WaitingNode;
import org.bellwether.server.config.HeapSizer;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.server.folder.Bootstrap;
import org.bellwether.server.folder.DamagedFolder;
import org.bellwether.server.folder.FolderCluster;
import org.bellwether.server.folder.FolderOwner;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "serve",
        description = {
                "Runs one node.",
                "SIGTERM or Ctrl-C shuts it down gracefully; a leader first transfers leadership."})
public final class ServeCommand implements Runnable {
    @Mixin
    ServeOptions options = new ServeOptions();

    private @Nullable NextStart nextStart;
    /// Null without `--nodes`.
    private @Nullable ListedStart listed;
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

    /// Returns the number of voters that the options lead to once all nodes have joined.
    public int plannedVoters() {
        return options.plannedVoters();
    }

    /// Runs the node for another command.
    public void run(StartSteps added) {
        steps = added;
        options.bootstrap.setDropInSettings(added.dropInSettings());
        run();
    }

    @Override
    public void run() {
        followChangedNames();
        if (options.untilEof)
            Thread.ofPlatform().daemon().name("eof").start(ServeCommand::exitAtEof);
        var log = LoggerFactory.getLogger("bell");
        var output = NodeLog.start(options.logging);
        try {
            serve(log, output);
        } catch (StartException refused) {
            throw inLogFormat(log,
                    new Failure(refused.getCause() instanceof RemovedException removed
                            ? options.rejoining.exitCodeAfter(removed)
                            : Exit.USAGE, FailureReason.of(refused)));
        } catch (Failure failed) {
            throw inLogFormat(log, failed);
        } finally {
            // The node has not started, and the error message must not wait behind the log.
            output.close();
        }
    }

    /// A log collector that expects JSON must also get the reason why the node cannot start.
    private Failure inLogFormat(Logger log, Failure failed) {
        if (!options.logging.isJson() || failed.isSilent() || !log.isErrorEnabled()) return failed;
        log.error("{}", failed.getMessage());
        return Failure.silent(failed.exitCode());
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
        nextStart = new NextStart(options, arguments);
    }

    private void serve(Logger log, NodeLog output) throws StartException {
        options.checkCombination();
        listed = options.findInList(log);
        var dir = options.folder();
        try (var owner = FolderOwner.keep(dir)) {
            if (owner.user() != null) {
                log.warn("{} belongs to user {}; run the node as that user. Files that root creates"
                        + " go to that user only when the node stops", dir, owner.user());
            }
            DamagedFolder.finishSettingAside(dir);
            var damaged = DamagedFolder.withoutLog(dir);
            if (damaged == null) damaged = serveUnlessDamaged(log, output, owner);
            if (damaged == null) return;
            replace(damaged, log);
            serve(log, output, owner);
        }
    }

    /// Returns the damage that prevents the start, or null after the node has run.
    private @Nullable DamagedFolder serveUnlessDamaged(Logger log, NodeLog output,
            FolderOwner owner) throws StartException {
        var dir = options.folder();
        try {
            options.rejoining.eraseIfRemoved(dir, () -> options.security.contacts(options.join),
                    this::answerAsRemoved, log);
            serve(log, output, owner);
            return null;
        } catch (StartException refused) {
            var damaged = DamagedFolder.causing(dir, refused);
            if (damaged == null) throw refused;
            return damaged;
        }
    }

    private void replace(DamagedFolder damaged, Logger log) throws StartException {
        if (!options.rejoining.isEnabled()) throw damaged.refusal();
        var contacts = options.security.contacts(options.join);
        var addresses = options.addresses(true, contacts.isInvited());
        var config = addresses.addToNewNode(options.config(addresses));
        addresses.checkDistinct(config);
        new Replacement(damaged, newNode(config, contacts), log).run();
    }

    private @Nullable WaitingNode answerAsRemoved() throws StartException {
        if (listed == null) return null;
        var config = options.config(options.addresses(false, false));
        return listed.answerAsRemoved(newNode(config, options.security.contacts(options.join)));
    }

    private void serve(Logger log, NodeLog output, FolderOwner owner) throws StartException {
        var dir = options.folder();
        boolean isNew = (options.fresh || !options.join.isEmpty()) && !Bootstrap.isNode(dir);
        // Members and replacements start despite a mistake, which may have reached all nodes.
        if (isNew && options.fresh) options.bootstrap.declaration();
        var contacts = isNew && !options.fresh ? options.security.contacts(options.join) : null;
        var addresses = options.addresses(isNew, contacts != null && contacts.isInvited());
        var config = steps.adjust(options.config(addresses));
        var warning = heapWarning(MemoryBudget.ofProcess().heapBytes());
        if (warning != null) log.warn("{}", warning);
        if (isNew) config = addresses.addToNewNode(config);
        addresses.checkDistinct(config);
        prepareFolder(config, contacts);
        boolean joins = contacts != null && !Bootstrap.isNode(dir);
        if (contacts != null && joins) {
            new Joining(newNode(config, contacts), log).join();
        } else if (isNew && !Bootstrap.isNode(dir)) {
            createCluster(config);
        }
        FolderCluster.Check check = steps::refusalOf;
        if (!isNew) check = check.andThen(checkOfMember(dir, log));
        SecretAdoption adoption = null;
        if (listed != null) {
            check = check.andThen(
                    listed.check(newNode(config, options.security.contacts(options.join)), joins));
            adoption = listed.adoption();
            config = config.withSecurity(config.security().wanting(adoption.wantedFingerprint()));
        }

        var server = Server.start(config, why -> {
            if (options.rejoining.idleAfter(why, this::answerAsRemoved, log)) return;
            owner.close();
            halt(log, output, why);
        }, check, steps::beforeClients);
        owner.ignoreSignals();
        server.adoptAllThreads();
        if (addresses.host() != null) ListenHost.remember(dir, addresses.host());
        options.bootstrap.watchClusterFile(server);
        HeapSizer.start();
        if (nextStart != null) nextStart.addChecksTo(server);
        if (adoption != null) adoption.start(server);
        options.rejoining.started(server);
        var signals = StopSignals.install();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            log.info("stopping");
            server.reportStopping(options.drain);
            signals.awaitSecond(options.drain);
            server.close();
            owner.close();
            log.info("stopped");
            output.finish();
        }, "stop"));
        announce(server, addresses, isNew);
        awaitSignal();
    }

    private NewNode newNode(ServerConfig config, Contacts contacts) {
        return new NewNode(config, options.name, contacts, options.bootstrap,
                options.votersTarget(), options.dropIn.isGiven());
    }

    private void announce(Server server, ListenAddresses addresses, boolean isNew) {
        var dir = options.folder();
        var self = server.self();
        var login = LoginOptions.ofNode(LocalNodes.in(dir));
        System.out.println("serving %s on %s://%s%s, peers on %s, data in %s, process %d"
                .formatted(self.name(), login.tls() == null ? "http" : "https",
                        describe(server.http(), self.http()), addresses.describeOptional(),
                        describe(server.peer(), self.peer()), dir, ProcessHandle.current().pid()));
        if (isNew && !options.join.isEmpty()) {
            Thread.ofPlatform().daemon().name("join-progress")
                    .start(new JoinProgress(self.name(), server.http(), login));
        }
    }

    private void prepareFolder(ServerConfig config, @Nullable Contacts contacts)
            throws StartException {
        steps.prepareFolder(!options.join.isEmpty() && (listed == null || listed.wasMember()),
                cluster -> contacts != null && contacts.serve(cluster), other -> {
                    createCluster(config.withDir(other));
                    return config;
                });
    }

    private FolderCluster.Check checkOfMember(Path dir, Logger log) {
        var contacts = NodeUrl.addresses(options.join);
        var check = new CopyCheck(dir, contacts, options.bootstrap.isEnabled());
        if (contacts.isEmpty() || listed != null) return check;
        return check.andThen(new JoinCheck(dir, contacts, options.hasToken(),
                options.bootstrap.isEnabled(), log));
    }

    private void createCluster(ServerConfig config) throws StartException {
        var node = options.name.isEmpty() ? "n1" : options.name;
        int target = options.votersTarget();
        var settings = options.bootstrap.firstSettings(options.dropIn.isGiven());
        if (steps.securesSilently()) {
            options.security.createSilently(config, node, target, settings);
        } else if (options.security.createsSecureCluster()) {
            System.out.println(options.security.createCluster(config, node, target, settings));
        } else {
            Bootstrap.createCluster(List.of(Bootstrap.firstNode(config, node)), target,
                    SecurityRecord.NONE, settings);
        }
    }

    /// Returns a warning if the heap is too small for a node, or null.
    public static @Nullable String heapWarning(long bytes) {
        // The smallest --memory-limit gives half of the recommended heap.
        long enough = Limits.HEAP_BYTES_MIN / 2;
        // Some garbage collectors report less than the configured size.
        if (bytes >= enough / 16 * 15) return null;
        return ("a heap of %d MB is small: under heavy load or with large values, the node may run"
                + " out of memory and exit. Give the node 512 MB (its container's limit, and"
                + " --memory-limit 512m), or its heap %d MB (JDK_JAVA_OPTIONS=-Xmx%2$dm)")
                .formatted(bytes >> 20, enough >> 20);
    }

    private static String describe(Address bound, Address advertised) {
        return bound.equals(advertised)
                ? advertised.toString()
                : bound + " (announced as " + advertised + ")";
    }

    /// The node has already stopped sending. `Runtime.halt` skips the shutdown hook, which would wait for the loop that
    /// calls this method.
    private void halt(Logger log, NodeLog output, Throwable why) {
        boolean removed = why instanceof RemovedException;
        if (why instanceof RemovedException replaced && replaced.successor() != null) {
            log.error("{}", why.getMessage());
        } else if (removed) {
            // The reason for the exit must show at every log level.
            log.atLevel(log.isInfoEnabled() ? Level.INFO : Level.ERROR).log("{}", why.getMessage());
        } else {
            log.error("the node halted: {}",
                    why instanceof LostEntriesException || why instanceof DuplicateNodeException
                            ? why.getMessage()
                            : why.toString());
        }
        output.finish();
        Runtime.getRuntime().halt(why instanceof RemovedException removal
                ? options.rejoining.exitCodeAfter(removal)
                : Exit.HALTED);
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
