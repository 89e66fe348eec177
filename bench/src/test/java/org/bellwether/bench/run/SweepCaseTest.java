package org.bellwether.bench.run;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.resp.commands.AllCommands;
import org.junit.jupiter.api.Test;

class SweepCaseTest {
    @Test
    void everyCommandOnKeysHasACase() throws IOException {
        var cases = SweepCase.all();
        var missing = AllCommands.table().all().filter(each -> !each.spec().keys().isEmpty())
                .map(each -> each.spec().name())
                .filter(name -> cases.stream().noneMatch(each -> each.times(name))).toList();
        // OBJECT FREQ replies with an error for every existing key.
        assertEquals(List.of("object|freq"), missing, "commands without a case in sweep.txt");
    }

    @Test
    void everyCaseExpandsToCommandsWithTheRightNumberOfArguments() throws IOException {
        var table = AllCommands.table();
        var constants = Map.of("$dump", "", "$lua", "", "$sha", "");
        for (var each : SweepCase.all()) {
            if (each.value().number() > 0) continue;
            var all = String.join(" ; ", each.before(), each.timed(), each.after());
            for (var words : new SweepRequests(each.value(), 1, constants).commands(all, 1)) {
                var arguments = Arguments.of(words.stream().takeWhile(word -> !word.equals("~"))
                        .map(word -> word.getBytes(ISO_8859_1)).toArray(byte[][]::new));
                assertNull(table.refusal(table.find(arguments), arguments), all);
            }
        }
    }
}
