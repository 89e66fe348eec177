package org.bellwether.etcd;

import java.security.cert.X509Certificate;
import java.util.List;
import org.bellwether.api.Address;
import org.bellwether.etcd.admin.AuthService;
import org.bellwether.etcd.admin.ClusterService;
import org.bellwether.etcd.admin.ImportService;
import org.bellwether.etcd.admin.MaintenanceService;
import org.bellwether.etcd.keys.KvService;
import org.bellwether.etcd.keys.LeaseService;
import org.bellwether.etcd.keys.LockService;
import org.bellwether.etcd.keys.SharedEvents;
import org.bellwether.etcd.keys.WatchSession;
import org.bellwether.etcd.rpc.RpcRoutes;
import org.bellwether.etcd.rpc.RpcServer;
import org.bellwether.etcd.store.EtcdNode;
import org.bellwether.etcd.store.EtcdTerms;
import org.bellwether.frontend.FrontEnd;
import org.jspecify.annotations.Nullable;

/// The port for the clients of etcd.
public final class EtcdPort {
    private EtcdPort() {}

    /// @param advertised        the address that clients are told; null for `address`
    /// @param clientAuthorities a certificate that one of them has signed logs its client in as the
    ///                          user of its common name
    public static FrontEnd.Port at(Address address, @Nullable Address advertised,
            List<X509Certificate> clientAuthorities) {
        return new FrontEnd.Port(EtcdTerms.PROTOCOL, address, advertised,
                host -> serverOf(host, clientAuthorities));
    }

    private static RpcServer serverOf(FrontEnd.Host host, List<X509Certificate> clientAuthorities) {
        var routes = new RpcRoutes();
        var server = new RpcServer(host, routes, clientAuthorities);
        addServices(routes, new EtcdNode(host.store(), host.security()),
                new SharedEvents(host.store(), host.loop(), server.clientPort().memory()));
        return server;
    }

    private static void addServices(RpcRoutes routes, EtcdNode node, SharedEvents events) {
        new KvService(node).addTo(routes);
        WatchSession.addTo(routes, node, events);
        new LeaseService(node).addTo(routes);
        new LockService(node).addTo(routes);
        new ClusterService(node).addTo(routes);
        new MaintenanceService(node).addTo(routes);
        new AuthService(node).addTo(routes);
        new ImportService(node).addTo(routes);
    }
}
