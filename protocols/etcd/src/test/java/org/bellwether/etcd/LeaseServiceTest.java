package org.bellwether.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import org.bellwether.etcd.proto.HeaderOnly;
import org.bellwether.etcd.proto.LeaseListResponse;
import org.bellwether.etcd.proto.LeaseResponse;
import org.junit.jupiter.api.Test;

class LeaseServiceTest extends GrpcFixture {
    private LeaseResponse grant(String request) throws Exception {
        return LeaseResponse.parseFrom(call("Lease/LeaseGrant", request));
    }

    private LeaseResponse describe(long id) throws Exception {
        return LeaseResponse.parseFrom(call("Lease/LeaseTimeToLive", "keys: true ID: " + id));
    }

    private boolean isListed(long id) throws Exception {
        return LeaseListResponse.parseFrom(call("Lease/LeaseLeases", "")).getLeasesList().stream()
                .anyMatch(lease -> lease.getID() == id);
    }

    @Test
    void revocationDeletesTheKeysThatStillHaveTheLease_inOneRevision() throws Exception {
        long id = grant("TTL: 3600").getID();
        for (var key : List.of("k/a", "k/b", "k/detached"))
            call("KV/Put", "key: '" + key + "' lease: " + id);
        call("KV/Put", "key: 'k/b' value: 'new' ignore_lease: true");
        long before = put("k/detached", "stays");
        assertEquals(Set.of(Gateway.bytes("k/a"), Gateway.bytes("k/b")),
                Set.copyOf(describe(id).getKeysList()));
        assertTrue(isListed(id));

        var revoked = HeaderOnly.parseFrom(call("Lease/LeaseRevoke", "ID: " + id));

        assertEquals(before + 1, revoked.getHeader().getRevision());
        assertEquals("k/detached=stays", contents());
        assertEquals(-1, describe(id).getTTL());
        assertFalse(isListed(id));
        assertEquals("5 etcdserver: requested lease not found",
                errorOf("Lease/LeaseRevoke", "ID: " + id));
    }

    @Test
    void chosenIdIsGrantedOnce() throws Exception {
        assertEquals(-7, grant("ID: -7 TTL: 3600").getID());
        assertEquals("9 etcdserver: lease already exists",
                errorOf("Lease/LeaseGrant", "ID: -7 TTL: 60"));
        assertEquals(3_600, describe(-7).getGrantedTTL());
    }

    @Test
    void shortTtlIsRaised_andAHugeOneIsRefused() throws Exception {
        assertEquals(2, grant("TTL: 0").getTTL());
        assertEquals("11 etcdserver: too large lease TTL",
                errorOf("Lease/LeaseGrant", "TTL: " + Long.MAX_VALUE));
    }
}
