package org.bellwether.redis.command;

import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.bellwether.api.KeyUse;
import org.bellwether.api.WaitForm;
import org.bellwether.machine.rows.ValueType;
import org.bellwether.redis.toolkit.Arguments;

/// The properties of a [HandledCommand] beside its specification. [DefinitionBuilder]
/// sets the fields and explains them; they stay as they are once the definition is complete.
final class CallTraits {
    BiFunction<Arguments, KeyUse, KeyUse> keyUse = (_, flagged) -> flagged;
    WaitForm waitForm = WaitForm.NONE;
    ValueType awaitedType = ValueType.LIST;
    UnaryOperator<Arguments> withoutWait = UnaryOperator.identity();
    boolean takesPayload;
    boolean addsData;
}
