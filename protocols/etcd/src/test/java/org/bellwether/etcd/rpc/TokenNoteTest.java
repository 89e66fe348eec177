package org.bellwether.etcd.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.HashMap;
import java.util.Map;
import org.bellwether.api.Limits;
import org.bellwether.api.NoteEdit;
import org.junit.jupiter.api.Test;

class TokenNoteTest {
    private static final long NOW = 1_800_000_000_000L;
    private static final long HOUR = 3_600_000;

    @Test
    void fullNoteFitsItsLimit_renewsItsOwnTokens_andTakesOthersOnceSomeExpire() {
        var renewals = new HashMap<String, Long>();
        for (int i = 0; i < 2 * TokenNote.TOKENS_MAX; i++)
            renewals.put(TokenNote.idOf("token " + i), NOW + (1 + i % 24) * HOUR);
        var full = TokenNote.parse("").with(renewals, NOW);
        assertEquals(TokenNote.TOKENS_MAX, full.ends().size());
        assertEquals(full, TokenNote.parse(full.text()));
        assertNull(new NoteEdit(TokenNote.NAME, "", full.text()).check(Limits.DEFAULT));

        var noted = full.ends().keySet().iterator().next();
        long later = NOW + 25 * HOUR;
        var more = Map.of(noted, later, "another", later);
        assertEquals(later, full.with(more, NOW).endOf(noted));
        assertEquals(0, full.with(more, NOW).endOf("another"));
        assertEquals(later, full.with(more, NOW + 2 * HOUR).endOf("another"));
    }

    @Test
    void aDateThatIsBrieflyAheadDropsNoToken() {
        var note = TokenNote.parse("").with(Map.of("steady", NOW + HOUR), NOW);

        var later = note.with(Map.of("other", NOW + 100 * HOUR), NOW + 90 * HOUR);

        assertEquals(NOW + HOUR, later.endOf("steady"));
    }
}
