package org.bellwether.etcd.rpc;

import java.io.Serial;
import org.bellwether.frontend.connections.RequestStatistics;

/// Ends a call with a status of gRPC.
public final class RpcError extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    private final Code code;

    /// A status of gRPC, with the one that etcd's JSON gateway sends for it.
    public enum Code {
        UNKNOWN(2, 500), //
        INVALID_ARGUMENT(3, 400), //
        NOT_FOUND(5, 404), //
        PERMISSION_DENIED(7, 403), //
        RESOURCE_EXHAUSTED(8, 429), //
        FAILED_PRECONDITION(9, 412), //
        OUT_OF_RANGE(11, 400), //
        UNIMPLEMENTED(12, 501), //
        INTERNAL(13, 500), //
        UNAVAILABLE(14, 503), //
        DATA_LOSS(15, 500), //
        UNAUTHENTICATED(16, 401);

        final int number;
        final int httpStatus;

        Code(int number, int httpStatus) {
            this.number = number;
            this.httpStatus = httpStatus;
        }

        public RpcError error(String message) {
            return new RpcError(this, message);
        }
    }

    /// The errors that clients recognise by their text.
    public enum Known {
        EMPTY_KEY(Code.INVALID_ARGUMENT, "key is not provided"), //
        KEY_NOT_FOUND(Code.INVALID_ARGUMENT, "key not found"), //
        VALUE_PROVIDED(Code.INVALID_ARGUMENT, "value is provided"), //
        LEASE_PROVIDED(Code.INVALID_ARGUMENT, "lease is provided"), //
        DUPLICATE_KEY(Code.INVALID_ARGUMENT, "duplicate key given in txn request"), //
        TOO_MANY_OPERATIONS(Code.INVALID_ARGUMENT, "too many operations in txn request"), //
        INVALID_SORT(Code.INVALID_ARGUMENT, "invalid sort option"), //
        TOO_LARGE(Code.INVALID_ARGUMENT, "request is too large"), //
        COMPACTED(Code.OUT_OF_RANGE, "mvcc: required revision has been compacted"), //
        FUTURE_REVISION(Code.OUT_OF_RANGE, "mvcc: required revision is a future revision"), //
        NO_SPACE(Code.RESOURCE_EXHAUSTED, "mvcc: database space exceeded"), //
        TOO_MANY_REQUESTS(Code.RESOURCE_EXHAUSTED, "too many requests"), //
        LEASE_NOT_FOUND(Code.NOT_FOUND, "requested lease not found"), //
        LEASE_EXISTS(Code.FAILED_PRECONDITION, "lease already exists"), //
        TTL_TOO_LARGE(Code.OUT_OF_RANGE, "too large lease TTL"), //
        MEMBER_NOT_FOUND(Code.NOT_FOUND, "member not found"), //
        BAD_TRANSFEREE(Code.FAILED_PRECONDITION, "bad leader transferee"), //
        USER_EXISTS(Code.FAILED_PRECONDITION, "user name already exists"), //
        USER_NOT_FOUND(Code.FAILED_PRECONDITION, "user name not found"), //
        ROLE_NOT_FOUND(Code.FAILED_PRECONDITION, "role name not found"), //
        PERMISSION_NOT_GRANTED(Code.FAILED_PRECONDITION, "permission is not granted to the role"), //
        NO_USER(Code.INVALID_ARGUMENT, "user name is empty"), //
        WRONG_PASSWORD(Code.INVALID_ARGUMENT, "authentication failed, invalid user ID or password"), //
        INVALID_TOKEN(Code.UNAUTHENTICATED, "invalid auth token"), //
        PERMISSION_DENIED(Code.PERMISSION_DENIED, "permission denied"), //
        AUTH_NOT_ENABLED(Code.FAILED_PRECONDITION, "authentication is not enabled"), //
        NO_LEADER(Code.UNAVAILABLE, "no leader"), //
        STOPPED(Code.UNAVAILABLE, "server stopped"),
        /// The write may have been applied.
        TIMED_OUT(Code.UNAVAILABLE, "request timed out");

        private final Code code;
        private final String text;

        Known(Code code, String text) {
            this.code = code;
            this.text = "etcdserver: " + text;
        }

        public RpcError error() {
            return code.error(text);
        }

        public String text() {
            return text;
        }
    }

    private RpcError(Code code, String message) {
        super(message, null, false, false);
        this.code = code;
    }

    public Code code() {
        return code;
    }

    public String text() {
        return String.valueOf(getMessage());
    }

    RequestStatistics.Ending ending() {
        if (text().equals(Known.TIMED_OUT.text)) return RequestStatistics.Ending.UNKNOWN;
        return code == Code.UNAVAILABLE || text().equals(Known.TOO_MANY_REQUESTS.text)
                ? RequestStatistics.Ending.UNAVAILABLE
                : RequestStatistics.Ending.REFUSED;
    }
}
