package org.bellwether.resp.session;

import io.netty.channel.Channel;
import java.util.function.Predicate;
import org.bellwether.frontend.security.ClusterSecurity;
import org.bellwether.resp.config.RespConfig;

/// How the clients of one port authenticate.
///
/// @param hasDeclinedTls whether a connection is known to be without TLS, although the port expects it
public record PortLogins(RespConfig config, ClusterSecurity security,
        Predicate<Channel> hasDeclinedTls) {

    /// Whether the connection is without TLS, although the cluster requires it.
    public boolean lacksTls(Channel channel) {
        return security.requiresLogin() && hasDeclinedTls.test(channel);
    }
}
