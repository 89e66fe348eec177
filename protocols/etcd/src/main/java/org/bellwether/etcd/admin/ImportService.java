package org.bellwether.etcd.admin;

import org.bellwether.api.Adopt;
import org.bellwether.api.Consistency;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.NoteEdit;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.api.Settings;
import org.bellwether.api.Versioned;
import org.bellwether.etcd.keys.LeaseService;
import org.bellwether.etcd.proto.ImportRequest;
import org.bellwether.etcd.proto.ImportResponse;
import org.bellwether.etcd.proto.KeyValueEvent;
import org.bellwether.etcd.proto.NoFields;
import org.bellwether.etcd.rpc.Rpc;
import org.bellwether.etcd.rpc.RpcError;
import org.bellwether.etcd.rpc.RpcMethod;
import org.bellwether.etcd.rpc.RpcRoutes;
import org.bellwether.etcd.store.EtcdNode;
import org.bellwether.etcd.store.EtcdTerms;
import org.bellwether.frontend.connections.RequestStatistics;

/// Takes the keys that `bell import etcd://…` brings. Only administrators may call it.
public record ImportService(EtcdNode node) {
    /// The path of the call that returns the note of the import.
    public static final String STATE = "bellwether/import/state";
    /// The path of the call that writes.
    public static final String APPLY = "bellwether/import/apply";

    public void addTo(RpcRoutes routes) {
        routes.add("bellwether.Import/State", RpcMethod.unary(RequestStatistics.Operation.OTHER,
                NoFields.getDefaultInstance(), (rpc, _) -> state(rpc)), STATE);
        routes.add("bellwether.Import/Apply", RpcMethod.unary(RequestStatistics.Operation.WRITE,
                ImportRequest.getDefaultInstance(), this::apply), APPLY);
    }

    private void state(Rpc rpc) {
        EtcdNode.requireAdmin(rpc);
        node.store().read(new Read.Size(), Consistency.LINEARIZABLE, EtcdNode.TIMEOUT,
                rpc.<Outcome>guarded(size -> answerState(rpc, EtcdTerms.applied(size).result())));
    }

    private void answerState(Rpc rpc, Result size) {
        var response = responseWith(node.store().settings().note(Settings.IMPORT));
        if (size instanceof Result.Amount(var keys)) response.setKeys(keys);
        rpc.answer(response.build());
    }

    private ImportResponse.Builder responseWith(String note) {
        return ImportResponse.newBuilder().setHeader(node.header()).setNote(note);
    }

    /// The owner of a lease in etcd is unknown, so each user may renew an imported one.
    private void apply(Rpc rpc, ImportRequest request) {
        var adopt = new Adopt(
                new NoteEdit(Settings.IMPORT, request.getExpectedNote(), request.getNote()),
                revisionOf(request.getRevision()),
                request.getLeasesList().stream()
                        .map(grant -> LeaseService.grantOf(grant, LeaseEdit.ANY_USER)).toList(),
                request.getEventsList().stream().map(ImportService::stateOf).toList(),
                request.getEndedLeasesList());
        node.write(rpc, adopt, _ -> rpc.answer(responseWith(request.getNote()).build()));
    }

    private static Revision revisionOf(long number) {
        if (number > Long.MAX_VALUE / 2)
            throw RpcError.Code.INVALID_ARGUMENT.error("the revision leaves no room for writes");
        return EtcdTerms.revisionOf(Math.max(1, number));
    }

    private static Adopt.KeyState stateOf(KeyValueEvent event) {
        var kv = event.getKv();
        var value = event.getType() == KeyValueEvent.Kind.DELETE
                ? null
                : new Versioned(EtcdTerms.bytesOf(kv.getValue()),
                        revisionOf(kv.getCreateRevision()),
                        revisionOf(kv.getModRevision()), kv.getVersion());
        return new Adopt.KeyState(EtcdTerms.keyOf(kv.getKey()), value, kv.getLease());
    }
}
