package org.bellwether.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Command.Expire.When;
import org.bellwether.api.Expiry;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.Limits;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Setting;
import org.bellwether.api.SettingsEdit;
import org.bellwether.fields.PopId;
import org.bellwether.machine.CommandCodec;
import org.bellwether.machine.Machine;
import org.bellwether.machine.call.KeepingPop;
import org.bellwether.machine.call.PopRelease;
import org.bellwether.machine.keyspace.KeptPops;
import org.bellwether.machine.keyspace.KeptTotals;
import org.bellwether.redis.CallingMachine;
import org.bellwether.redis.Calls;
import org.bellwether.redis.RedisCommands;
import org.bellwether.request.RulesVersion;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the state of popped elements between the pop and their confirmation or return.
class KeptPopsTest {
    private static final NodeId NODE = new NodeId(new UUID(1, 2));
    private static final Command ENABLE = new SettingsEdit(Map.of(Setting.REDELIVER_PREFIXES, "q"));

    private long millis = 1_700_000_000_000L;
    private LeadingMachine leader = new LeadingMachine(RulesVersion.V6, millis);
    /// Newest first.
    private final List<PopId> pops = new ArrayList<>();
    private boolean hasOnlyRemoved;

    @BeforeEach
    void enable() {
        write(ENABLE).orThrow();
    }

    private Outcome write(Command command) {
        var forwarded = CommandCodec.decode(CommandCodec.encode(command), RedisCommands.ALL);
        var outcome = new Outcome[1];
        leader.lead(millis, entry -> {
            outcome[0] = entry.perform(forwarded, (_, _) -> Bytes.EMPTY);
            hasOnlyRemoved = forwarded.onlyRemoves() && entry.hasOnlyRemoved() && !entry.hasGrown();
        });
        return outcome[0];
    }

    private Command.Plain plain(String line) {
        var words = line.split(" ", -1);
        var key = Bytes.utf8(words[Math.min(1, words.length - 1)]);
        return switch (words[0]) {
            case "DB1" -> new Command.InDatabase(1, plain(line.substring(4)));
            case "DEL" -> new Command.Delete(key);
            case "SET" -> new Command.Put(key, key);
            case "RENAME" -> new Command.Rename(key, Bytes.utf8(words[2]), true);
            case "PEXPIRE" ->
                new Command.Expire(key, new Expiry.In(Long.parseLong(words[2])), When.ALWAYS);
            case "PERSIST" -> new Command.Expire(key, Expiry.NEVER, When.ALWAYS);
            case "FLUSHALL" -> new Command.Clear();
            case "CONFIRM" -> PopRelease.CONFIRM_POPS.of(pops);
            case "RETURN" -> PopRelease.RETURN_POPS.of(pops);
            default -> {
                var call = RedisCommands.call(words);
                if (!KeepingPop.isPop(call.signature().redisName()))
                    yield new Command.DefinedCall(call);
                pops.addFirst(new PopId(NODE, pops.size()));
                yield new Command.DefinedCall(KeepingPop.of(call, pops.getFirst()));
            }
        };
    }

    private void play(String lines) {
        for (var line : lines.split("; ", -1)) {
            switch (line) {
                case "LATER" -> millis += 1_000;
                case "LEASE" -> write(new LeaseEdit.Grant(7, 600_000, "")).orThrow();
                default -> write(plain(line)).orThrow();
            }
        }
    }

    private String elements(int database, String key) {
        var outcome = leader.machine.read(new Read.InDatabase(database,
                new Read.DefinedQuery(Calls.of("LRANGE", key, "0", "-1"), 0, 0)));
        return ((Result.Output) outcome.orThrow().result()).bytes().toUtf8().lines()
                .filter(line -> !line.startsWith("*") && !line.startsWith("$"))
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            LPOP q; RPOP q; BLPOP x q 0                           | 0 | q | a b c
            RPOP q 2; RPUSH q d                                   | 0 | q | a d b c
            LMPOP 2 x q LEFT COUNT 2; LPUSH q d                   | 0 | q | a b d c
            BRPOP q 0; BLMPOP 0 1 q RIGHT COUNT 9; RETURN         | 0 | q | a b c
            LPOP q; CONFIRM; LPOP q                               | 0 | q | b c
            RPUSH x d e; BLPOP x q 0                              | 0 | x | e
            LPOP q; LTRIM q 1 0                                   | 0 | q | a
            LPOP q 2; LMOVE q x LEFT LEFT                         | 0 | q | a b
            LPOP q; DEL q                                         | 0 | q | ''
            LPOP q 3; DEL q; RPUSH q d; LPOP q                    | 0 | q | d
            LPOP q 3; SADD q m; SREM q m                          | 0 | q | ''
            LPOP q 3; SET q; RENAME q x                           | 0 | q | ''
            LPOP q; RPUSH x d; COPY x q REPLACE                   | 0 | q | d
            LPOP q; RPUSH x d; RENAME x q                         | 0 | q | d
            LPOP q; SORT q ALPHA STORE q                          | 0 | q | b c
            LPOP q; SORT x STORE q                                | 0 | q | ''
            LPOP q; FLUSHDB                                       | 0 | q | ''
            LPOP q 3; FLUSHDB                                     | 0 | q | ''
            LPOP q 3; FLUSHALL; RPUSH q d; LPOP q                 | 0 | q | d
            LPOP q 3; LEASE; FLUSHALL                             | 0 | q | ''
            LPOP q 3; DB1 SET x; DB1 FLUSHDB                      | 0 | q | a b c
            LPOP q; RENAME q x                                    | 0 | x | a b c
            LPOP q; RENAME q x; DEL x                             | 0 | x | ''
            LPOP q; MOVE q 1                                      | 1 | q | a b c
            LPOP q 3; SWAPDB 0 1                                  | 1 | q | a b c
            PEXPIRE q 500; LPOP q 3; LATER                        | 0 | q | ''
            PEXPIRE q 500; LPOP q 3; RETURN; LATER                | 0 | q | ''
            LPOP q; PEXPIRE q 500; LATER; RPUSH q d               | 0 | q | d
            LPOP q; PEXPIRE q 0                                   | 0 | q | ''
            PEXPIRE q 500; LPOP q; PERSIST q; LATER               | 0 | q | a b c
            """)
    void aReturnAfterTheseCommandsLeavesThisList(String lines, int database, String key,
            String expected) {
        play("RPUSH q a b c; " + lines + "; RETURN");
        assertEquals(expected, elements(database, key));
        assertEquals(KeptTotals.NONE, leader.machine.catalog().kept());
    }

    @Test
    void manyPopsReturnInOrder_areNoKeys_andLeaveNoRows() {
        var jobs = CallingMachine.numbered("#" + "j".repeat(300), 0, 600);
        play("RPUSH q " + jobs + "; RPOP q 2".repeat(300));
        assertEquals(0, leader.machine.size());
        assertEquals(pops.subList(11, 31), leader.machine.keptPops(pops.get(10), 20, 1 << 20)
                .stream().map(KeptPops.Summary::id).toList());
        play("RETURN");
        assertEquals(jobs, elements(0, "q"));
        play("LPOP q; ".repeat(600) + "CONFIRM");
        assertEquals(1, leader.tables.metadata().keys(), "only the catalog stays");
    }

    @Test
    void aFullDiskAdmitsPopsReturnsAndConfirmations() {
        play("RPUSH q a");
        for (var line : List.of("LPOP q", "RETURN", "BRPOP q 0", "CONFIRM")) {
            play(line);
            assertTrue(hasOnlyRemoved, line);
        }
    }

    @Test
    void aPopThatIsTooLargeToReturnTakesNothing() {
        for (int i = 0; i < 9; i++)
            play("RPUSH q " + "j".repeat(Limits.KEPT_POP_BYTES_MAX / 8));
        assertTrue(write(plain("LPOP q 9")) instanceof Outcome.Refused(Refusal.OverLimit _));
        assertEquals(KeptTotals.NONE, leader.machine.catalog().kept());
        play("LPOP q 7; RETURN");
        assertEquals(new Result.Output(Bytes.utf8(":10\r\n")),
                write(plain("RPUSH q j")).orThrow().result());
    }

    @Test
    void olderRulesRefuseTheSetting() {
        leader = new LeadingMachine(RulesVersion.V5, millis);
        assertEquals(new Outcome.Refused(Machine.needsNewerRules(6, 5)), write(ENABLE));
    }
}
