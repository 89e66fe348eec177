package org.bellwether.server.transport;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocket;
import org.bellwether.api.Address;
import org.bellwether.frontend.tls.NodeTls;
import org.bellwether.frontend.tls.TlsContexts;
import org.bellwether.log.Identity;
import org.bellwether.transport.BadFrameException;
import org.jspecify.annotations.Nullable;

/// Asks whether another process runs as this node, from a copy of its directory.
///
/// The question is a [Hello] from the node to itself. Every version of the program refuses it, with
/// a reason that names the node. Blocks, so it is not for the event loop.
public final class DuplicateProbe {
    private static final Duration ANSWER_MAX = Duration.ofSeconds(1);
    /// The first version said "this one".
    private static final Pattern RUNS = Pattern
            .compile(".*claims to be node \\S+, which is this (?:node|one)(?:: (.*))?",
                    Pattern.DOTALL);
    private static final String STOPS = "this process stops";

    private DuplicateProbe() {}

    enum Finding {
        NO_ANSWER,
        /// Another node, another program, or this very process.
        NOT_THIS_NODE,
        /// This node runs there, and continues.
        CONTINUES,
        /// This node runs there, and stops because this process has been running for longer.
        STOPS
    }

    /// @param about describes the other process if it continues
    record Answer(Finding finding, String about) {
        private static final Answer NONE = new Answer(Finding.NO_ANSWER, "");
    }

    /// Called before the node opens its port, so that it cannot find itself.
    ///
    /// @param at   where the node was reached last
    /// @param here where it will be reached
    /// @return where and how the other process runs; null if none answers
    public static @Nullable String findRunning(Identity self, Address at, Address here,
            NodeTls tls) {
        if (at.port() == 0) return null;
        var question = new Hello(Hello.PROTOCOL, Hello.FORMAT, self.cluster(), self.node(),
                self.node(), here);
        // A name lookup has no timeout of its own. The first handshake of TLS loads many classes.
        long millisMax = (tls.current() == null ? 2 : 5) * ANSWER_MAX.toMillis();
        var answer = CompletableFuture
                .supplyAsync(() -> ask(at, question, tls), DuplicateProbe::start)
                .completeOnTimeout(Answer.NONE, millisMax, TimeUnit.MILLISECONDS)
                .join();
        return answer.finding() == Finding.CONTINUES ? describe(at, answer.about()) : null;
    }

    /// Runs a task that may block on a thread of its own.
    static void start(Runnable task) {
        Thread.ofPlatform().daemon().name("duplicate-probe").start(task);
    }

    static String describe(Address at, String about) {
        return about.isEmpty() ? at.toString() : at + " (" + about + ")";
    }

    static Answer ask(Address at, Hello question, NodeTls tls) {
        var contexts = tls.current();
        var answer = askOnce(at, question, contexts);
        // The other process may not know the security settings yet.
        return contexts != null && !contexts.isRequired() && answer.equals(Answer.NONE)
                ? askOnce(at, question, null)
                : answer;
    }

    /// @param tls null to ask without TLS
    private static Answer askOnce(Address at, Hello question, @Nullable TlsContexts tls) {
        int millis = (int) ANSWER_MAX.toMillis();
        try (var plain = new Socket()) {
            plain.connect(new InetSocketAddress(at.host(), at.port()), millis);
            plain.setSoTimeout(millis);
            var socket = plain;
            if (tls != null) {
                var secured = (SSLSocket) tls.blocking().getSocketFactory().createSocket(plain,
                        null, at.port(), true);
                secured.startHandshake();
                if (!TlsContexts.isCertificateOf(question.from(), secured.getSession()))
                    return new Answer(Finding.NOT_THIS_NODE, "");
                socket = secured;
            }
            socket.getOutputStream().write(question.encode());
            var in = socket.getInputStream();
            byte[] head = in.readNBytes(HandshakeReply.HEAD_BYTES);
            // A proxy in front of a stopped node accepts connections, too.
            if (head.length < HandshakeReply.HEAD_BYTES) return Answer.NONE;
            int bytes = HandshakeReply.bytes(head);
            byte[] reply = Arrays.copyOf(head, bytes);
            if (in.readNBytes(reply, head.length, bytes - head.length) < bytes - head.length)
                return Answer.NONE;
            return read(HandshakeReply.decode(reply).refusal());
        } catch (BadFrameException another) {
            return new Answer(Finding.NOT_THIS_NODE, "");
        } catch (IOException | IllegalArgumentException none) {
            return Answer.NONE;
        }
    }

    private static Answer read(@Nullable String refusal) {
        if (refusal == null) return new Answer(Finding.NOT_THIS_NODE, "");
        if (refusal.startsWith(STOPS)) return new Answer(Finding.STOPS, "");
        var runs = RUNS.matcher(refusal);
        if (!runs.matches()) return new Answer(Finding.NOT_THIS_NODE, "");
        return new Answer(Finding.CONTINUES,
                runs.group(1) == null ? "" : LogSanitizer.printable(runs.group(1)));
    }

    // The reasons that [#read] knows.

    static String continues(Identity self, String about) {
        return "the dialing node claims to be node " + self.node() + ", which is this node"
                + (about.isEmpty() ? "" : ": " + about);
    }

    static String stops(Identity self) {
        return STOPS + ", because node " + self.node() + " has been running there for longer";
    }
}
