package org.bellwether.redis.command;

import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import org.bellwether.api.KeyUse;
import org.bellwether.api.Step;
import org.bellwether.api.WaitForm;
import org.bellwether.machine.call.Growth;
import org.bellwether.machine.rows.ValueType;
import org.bellwether.redis.toolkit.Arguments;
import org.jspecify.annotations.Nullable;

/// The properties of a [HandledCommand] beside its specification. [DefinitionBuilder]
/// sets the fields and explains them; they stay as they are once the definition is complete.
final class CallTraits {
    ToIntFunction<Arguments> firstVersion = _ -> Integer.MAX_VALUE;
    BiFunction<Arguments, KeyUse, KeyUse> keyUse = (_, flagged) -> flagged;
    Predicate<Arguments> isBounded = _ -> false;
    Predicate<Arguments> multiplies = _ -> false;
    @Nullable
    Function<Arguments, Growth> growth;
    @Nullable
    Function<Arguments, Step> beforeCollections;
    WaitForm waitForm = WaitForm.NONE;
    ValueType awaitedType = ValueType.LIST;
    UnaryOperator<Arguments> withoutWait = UnaryOperator.identity();
    boolean takesPayload;
    boolean addsData;
}
