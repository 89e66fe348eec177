package org.bellwether.resp.session;

import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.bellwether.resp.pubsub.Tracking;
import org.jspecify.annotations.Nullable;

/// Describes a connection as `CLIENT LIST` does.
public final class ClientLine {
    private ClientLine() {}

    /// Returns the line with its end.
    public static String of(Session session) {
        var connection = session.connection();
        var subscriptions = session.subscriptions();
        var totals = connection.totals();
        return "id=" + session.id() + " addr=" + remote(session) + " laddr=" + local(session)
                + " fd=-1 name=" + session.client().name() + " age=" + session.ageSeconds()
                + " idle="
                + connection.idleSeconds() + " flags=" + flags(session) + " db="
                + session.database() + " sub=" + subscriptions.channelCount() + " psub="
                + subscriptions.patternCount() + " ssub=" + subscriptions.shardChannelCount()
                + " multi=" + session.multi().queuedCount() + " watch="
                + session.multi().watchedCount() + " qbuf=0 qbuf-free=0 argv-mem=0 multi-mem="
                + session.multi().heldBytes() + " rbs=0 rbp=0 obl=0 oll=0 omem="
                + connection.out().pendingBytes() + " tot-mem=" + connection.recount()
                + " events=r cmd=" + session.client().lastCommand() + " user="
                + session.auth().user() + " redir="
                + redirect(session) + " resp=" + (connection.isResp3() ? 3 : 2) + " lib-name="
                + session.client().library() + " lib-ver=" + session.client().libraryVersion()
                + " tot-net-in=" + totals.receivedBytes + " tot-net-out=" + totals.sentBytes
                + " tot-cmds=" + totals.commands + password(session) + "\n";
    }

    private static String password(Session session) {
        var id = session.auth().login().passwordId();
        return id.isEmpty() ? "" : " password-id=" + id;
    }

    private static String flags(Session session) {
        var flags = (session.isMonitoring() ? "O" : "")
                + (session.subscriptions().isEmpty() ? "" : "P")
                + (session.multi().isOpen() ? "x" : "")
                + (session.connection().isBlocked() ? "b" : "") + trackingFlags(session)
                + (session.isSpared() ? "e" : "");
        return flags.isEmpty() ? "N" : flags;
    }

    private static String trackingFlags(Session session) {
        var options = session.tracking().options();
        if (options == null) return "";
        return "t" + (session.tracking().isRedirectBroken() ? "R" : "")
                + (options.mode() == Tracking.Mode.BCAST ? "B" : "");
    }

    /// Returns the ID of the client that gets this one's invalidations: 0 for itself, -1 for none.
    public static long redirect(Session session) {
        return session.tracking().options() == null ? -1 : session.tracking().redirectId();
    }

    public static String remote(Session session) {
        return text(session.connection().channel().remoteAddress());
    }

    public static String local(Session session) {
        return text(session.connection().channel().localAddress());
    }

    private static String text(@Nullable SocketAddress address) {
        return address instanceof InetSocketAddress inet
                ? NetUtil.toSocketAddressString(inet)
                : "?:0";
    }
}
