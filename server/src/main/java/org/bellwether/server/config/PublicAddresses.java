package org.bellwether.server.config;

import org.bellwether.api.Address;
import org.bellwether.api.RespAddresses;

/// The addresses of a node in the membership.
public record PublicAddresses(Address http, Address peer, RespAddresses resp) {}
