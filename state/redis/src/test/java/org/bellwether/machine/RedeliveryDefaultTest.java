package org.bellwether.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.bellwether.api.Command;
import org.bellwether.api.NoteEdit;
import org.bellwether.api.Setting;
import org.bellwether.api.SettingsEdit;
import org.bellwether.request.RulesVersion;
import org.bellwether.storage.Stamp;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `redeliver-auto` in a cluster that reaches version 10.
class RedeliveryDefaultTest {
    /// It has changed another setting already.
    private final QueueMachine node = new QueueMachine(RulesVersion.V9);

    private void upgrade() {
        node.leader.apply(Payload.upgrade(RulesVersion.V10, new Stamp(1, 1)));
    }

    private boolean isOn() {
        return node.leader.machine.catalog().queues().isAuto();
    }

    @Test
    void theUpgradeTurnsItOn_andTellsTheListeners() {
        var told = new ArrayList<String>();
        node.write(new NoteEdit("note", "", "text", List.of())).orThrow();
        node.write(new Command.Clear()).orThrow();
        node.leader.machine.followSettings(it -> told.add(it.get(Setting.REDELIVER_AUTO)));
        assertFalse(isOn());
        upgrade();
        assertTrue(isOn());
        assertEquals(List.of("no", "yes"), told);
    }

    @ParameterizedTest
    @ValueSource(strings = {"yes", "no"})
    void aChoiceHoldsInBothVersions(String choice) {
        node.write(new SettingsEdit(Map.of(Setting.REDELIVER_AUTO, choice))).orThrow();
        assertEquals(choice.equals("yes"), isOn());
        upgrade();
        assertEquals(choice.equals("yes"), isOn());
    }
}
