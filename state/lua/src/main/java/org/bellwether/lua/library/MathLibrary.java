package org.bellwether.lua.library;

import java.util.function.DoubleUnaryOperator;
import org.bellwether.lua.value.JavaFunction;
import org.bellwether.lua.value.LuaArguments;
import org.bellwether.lua.value.LuaPower;
import org.bellwether.lua.value.LuaState;
import org.bellwether.lua.value.LuaString;
import org.bellwether.lua.value.LuaTable;
import org.bellwether.lua.value.LuaValues;
import org.jspecify.annotations.Nullable;

/// The table `math`. It uses [StrictMath], whose results are equal on every processor.
final class MathLibrary {
    private static final double RADIANS_PER_DEGREE = Math.PI / 180;
    private static final int FUNCTION_STEPS = 4;
    /// Reducing a large angle takes arithmetic with many digits.
    private static final int LARGE_ANGLE_STEPS = 30;

    /// The state of POSIX's `lrand48`, which Redis uses.
    private long randomState;
    /// The state before the run's first `math.randomseed`; null if it has not called that.
    private @Nullable Long stateBeforeSeed;

    LuaTable create(LuaState state) {
        LuaTable library = state.newTable();
        state.define(library, "abs", a -> Math.abs(a.number(1)));
        state.define(library, "acos", costly(StrictMath::acos));
        state.define(library, "asin", costly(StrictMath::asin));
        state.define(library, "atan2", MathLibrary::arcTangent);
        state.define(library, "atan", costly(StrictMath::atan));
        state.define(library, "ceil", a -> Math.ceil(a.number(1)));
        state.define(library, "cosh", costly(StrictMath::cosh));
        state.define(library, "cos", ofAngle(StrictMath::cos));
        state.define(library, "deg", a -> a.number(1) / RADIANS_PER_DEGREE);
        state.define(library, "exp", costly(StrictMath::exp));
        state.define(library, "floor", a -> Math.floor(a.number(1)));
        state.define(library, "fmod", MathLibrary::remainder);
        state.define(library, "frexp", MathLibrary::splitExponent);
        state.define(library, "ldexp", a -> Math.scalb(a.number(1), a.integer(2)));
        state.define(library, "log10", costly(StrictMath::log10));
        state.define(library, "log", costly(StrictMath::log));
        state.define(library, "max", a -> extreme(a, true));
        state.define(library, "min", a -> extreme(a, false));
        state.define(library, "modf", MathLibrary::splitFraction);
        state.define(library, "pow", MathLibrary::power);
        state.define(library, "rad", a -> a.number(1) * RADIANS_PER_DEGREE);
        state.define(library, "random", this::random);
        state.define(library, "randomseed", a -> {
            seed(a.integer(1));
            return LuaValues.NONE;
        });
        state.define(library, "sinh", costly(StrictMath::sinh));
        state.define(library, "sin", ofAngle(StrictMath::sin));
        state.define(library, "sqrt", a -> Math.sqrt(a.number(1)));
        state.define(library, "tanh", costly(StrictMath::tanh));
        state.define(library, "tan", ofAngle(StrictMath::tan));
        library.setField("pi", Math.PI);
        library.setField("huge", Double.POSITIVE_INFINITY);
        library.setField("mod", library.get(LuaString.of("fmod")));
        return library;
    }

    void reset(long state) {
        randomState = state;
        stateBeforeSeed = null;
    }

    long unseededState() {
        return stateBeforeSeed == null ? randomState : stateBeforeSeed;
    }

    private void seed(int seed) {
        stateBeforeSeed = unseededState();
        randomState = (long) seed << 16 | 0x330E;
    }

    private Object random(LuaArguments arguments) {
        randomState = (randomState * 0x5DEECE66DL + 0xB) & ((1L << 48) - 1);
        double fraction = (double) ((randomState >>> 17) % Integer.MAX_VALUE) / Integer.MAX_VALUE;
        int count = arguments.count();
        if (count == 0) {
            return fraction;
        }
        if (count > 2) {
            throw arguments.state().error("wrong number of arguments");
        }
        int low = count == 1 ? 1 : arguments.integer(1);
        int high = arguments.integer(count);
        if (low > high) {
            throw arguments.bad(count, "interval is empty");
        }
        return Math.floor(fraction * (high - low + 1)) + low;
    }

    private static JavaFunction costly(DoubleUnaryOperator function) {
        return arguments -> {
            arguments.state().chargeSteps(FUNCTION_STEPS);
            return function.applyAsDouble(arguments.number(1));
        };
    }

    private static JavaFunction ofAngle(DoubleUnaryOperator function) {
        return arguments -> {
            double angle = arguments.number(1);
            arguments.state()
                    .chargeSteps(Math.abs(angle) < 1e5 ? FUNCTION_STEPS : LARGE_ANGLE_STEPS);
            return function.applyAsDouble(angle);
        };
    }

    private static Object arcTangent(LuaArguments arguments) {
        arguments.state().chargeSteps(FUNCTION_STEPS);
        return StrictMath.atan2(arguments.number(1), arguments.number(2));
    }

    private static Object power(LuaArguments arguments) {
        arguments.state().chargeSteps(FUNCTION_STEPS);
        return LuaPower.of(arguments.number(1), arguments.number(2));
    }

    private static Object remainder(LuaArguments arguments) {
        double dividend = arguments.number(1);
        double divisor = arguments.number(2);
        arguments.state().chargeSteps(
                1 + Math.max(0, Math.getExponent(dividend) - Math.getExponent(divisor)) / 4);
        return dividend % divisor;
    }

    private static Object splitExponent(LuaArguments arguments) {
        double number = arguments.number(1);
        if (number == 0 || !Double.isFinite(number)) {
            return LuaValues.results(number, 0.0);
        }
        int exponent = 1 + (Math.abs(number) < Double.MIN_NORMAL
                ? Math.getExponent(number * 0x1p54) - 54
                : Math.getExponent(number));
        return LuaValues.results(Math.scalb(number, -exponent), (double) exponent);
    }

    private static Object splitFraction(LuaArguments arguments) {
        double number = arguments.number(1);
        double whole = number < 0 ? Math.ceil(number) : Math.floor(number);
        return LuaValues.results(whole,
                Math.copySign(Double.isInfinite(number) ? 0 : number - whole, number));
    }

    private static Object extreme(LuaArguments arguments, boolean largest) {
        arguments.state().chargeSteps(arguments.count() / 4);
        double result = arguments.number(1);
        for (int i = 2; i <= arguments.count(); i++) {
            double number = arguments.number(i);
            if (largest ? number > result : number < result) {
                result = number;
            }
        }
        return result;
    }
}
