package org.bellwether.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Ranges, transactions and their errors follow the rules of etcd.
class KvServiceTest extends GrpcFixture {
    /// `@` stands for the revision at which `k/a` was written.
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            limit: 0                                 | k/a=2 k/b=3 k/c=1 | false
            limit: 3                                 | k/a=2 k/b=3 k/c=1 | false
            limit: 2                                 | k/a=2 k/b=3       | true
            limit: 1 sort_order: DESCEND             | k/c=1             | true
            limit: 2 sort_target: CREATE             | k/b=3 k/a=2       | true
            sort_target: MOD                         | k/a=2 k/c=1 k/b=3 | false
            sort_target: VERSION sort_order: DESCEND | k/b=3 k/a=2 k/c=1 | false
            sort_target: VALUE keys_only: true       | k/c= k/a= k/b=    | false
            limit: 1 count_only: true                | ''                | false
            limit: 1 max_mod_revision: @             | k/a=2             | false
            min_create_revision: @                   | k/a=2 k/c=1       | false
            """)
    void rangeSortsAndFiltersBeforeItsLimit_andCountsAllKeys(String options, String expected,
            boolean hasMore) throws Exception {
        put("k/b", "0");
        var request = PREFIX + options.replace("@", Long.toString(put("k/a", "2")));
        put("k/c", "1");
        put("k/b", "3");
        put("k0", "the end is outside of the range");

        var inTxn = txn("success { request_range { " + request + " } }").getResponses(0);
        for (var response : List.of(range(request), inTxn.getResponseRange())) {
            assertEquals(expected, textOf(response.getKvsList()));
            assertEquals(3, response.getCount());
            assertEquals(hasMore, response.getMore());
        }
    }

    @Test
    @Tag("integration")
    void firstWriteOfAPrefixThatTimesOutBehindAScriptIsNotToldOfALostLeader() throws Exception {
        try (var _ = occupyLeader()) {
            assertEquals("8 etcdserver: too many requests", errorOf("KV/Put", "key: 'behind/k'"));
        }
    }

    @Test
    void oldRevisionIsReadableUntilALaterOneIsCompacted() throws Exception {
        long first = put("k/a", "1");
        long second = put("k/a", "2");
        call("KV/DeleteRange", PREFIX);
        assertEquals("k/a=1", textOf(range(PREFIX + "revision: " + first).getKvsList()));

        call("KV/Compact", "revision: " + second);

        var compacted = "11 etcdserver: mvcc: required revision has been compacted";
        assertEquals(compacted, errorOf("KV/Range", PREFIX + "revision: " + first));
        assertEquals(compacted, errorOf("KV/Compact", "revision: " + second));
        var kept = range(PREFIX + "revision: " + second).getKvs(0);
        assertEquals(List.of(first, second, 2L),
                List.of(kept.getCreateRevision(), kept.getModRevision(), kept.getVersion()));
    }

    /// `@` stands for the revision of the last write, which is to `k/a`.
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            key: 'k/a' target: MOD mod_revision: @                       | true
            key: 'k/a' target: MOD result: LESS mod_revision: @          | false
            key: 'k/a' target: CREATE result: LESS create_revision: @    | true
            key: 'k/a' target: VERSION version: 2                        | true
            key: 'k/a' target: VALUE result: GREATER value: '1'          | true
            key: 'k/a' target: LEASE result: NOT_EQUAL lease: 0          | false
            key: 'k/none' target: CREATE create_revision: 0              | true
            key: 'k/none' target: MOD mod_revision: 1                    | false
            key: 'k/none' target: MOD result: LESS mod_revision: 1       | true
            key: 'k/none' target: VALUE result: NOT_EQUAL value: '1'     | false
            key: 'k/' range_end: 'k0' target: VERSION version: 2         | false
            """)
    void comparisonChoosesTheBranch(String comparison, boolean holds) throws Exception {
        put("k/branch", "");
        put("k/a", "1");
        long revision = put("k/a", "2");

        var response = txn("""
                compare { %s }
                success { request_put { key: 'k/branch' value: 'true' } }
                failure { request_put { key: 'k/branch' value: 'false' } }
                """.formatted(comparison.replace("@", Long.toString(revision))));

        assertEquals(holds, response.getSucceeded());
        assertEquals("k/a=2 k/branch=" + holds, contents());
    }

    @Test
    void transactionTakesOneRevision_andReadsItsOwnWrites() throws Exception {
        put("k/a", "1");
        long before = put("k/b", "2");

        var response = txn("""
                success { request_put { key: 'k/a' value: '3' prev_kv: true } }
                success { request_delete_range { key: 'k/b' prev_kv: true } }
                success { request_txn { success { request_put { key: 'k/c' value: '4' } } } }
                success { request_range { key: 'k/' range_end: 'k0' } }
                """);

        assertEquals(before + 1, response.getHeader().getRevision());
        assertEquals("k/a=1", textOf(response.getResponses(0).getResponsePut().getPrevKv()));
        assertEquals("k/b=2",
                textOf(response.getResponses(1).getResponseDeleteRange().getPrevKvsList()));
        assertEquals("k/a=3 k/c=4",
                textOf(response.getResponses(3).getResponseRange().getKvsList()));
    }

    @ParameterizedTest
    @CsvSource({"KV/Put, k/a=", "KV/DeleteRange, ''"})
    void previousValueThatIsTooLongIsAnError(String method, String left) throws Exception {
        write(new Command.Put(Bytes.utf8("k/a"), Bytes.wrap(new byte[3_000_000])));

        assertEquals("15 the write was applied, but the previous value of 'k/a' had 3000000 bytes,"
                + " and this port returns at most 2097152",
                errorOf(method, "key: 'k/a' prev_kv: true"));
        assertEquals(left, contents());
    }

    /// Clients recognize these errors by their text.
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            put { value: 'v' } | 3 | key is not provided
            put { key: 'k/a' } | 3 | duplicate key given in txn request
            delete_range { key: 'k/' range_end: 'k0' } | 3 | duplicate key given in txn request
            txn { failure { request_put { key: 'k/a' } } } | 3 | duplicate key given in txn request
            put { key: 'k/b' ignore_value: true } | 3 | key not found
            put { key: 'k/b' ignore_value: true value: 'v' } | 3 | value is provided
            put { key: 'k/b' ignore_lease: true lease: 7 } | 3 | lease is provided
            put { key: 'k/b' lease: 7 } | 5 | requested lease not found
            range { key: 'k/b' revision: 9999 } | 11 | mvcc: required revision is a future revision
            """)
    void invalidOperationFailsItsWholeTransaction(String operation, int code, String message)
            throws Exception {
        assertEquals(code + " etcdserver: " + message, errorOf("KV/Txn",
                "success { request_put { key: 'k/a' } } success { request_" + operation + " }"));
        assertEquals("", contents());
    }
}
