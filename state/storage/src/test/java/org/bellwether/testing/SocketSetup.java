package org.bellwether.testing;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Gives half of the test classes the sockets of a container with many cores: epoll, and two socket
/// loops. The others get the fastest kind of loop, and no socket loops. The choice depends only on
/// the name of the class. A property that the run sets holds for all classes.
///
/// It is in this module because every module with sockets uses its test jar. It is a condition
/// because those run before a class initializes its fields, which may open loops.
public final class SocketSetup implements ExecutionCondition {
    private static final String KIND = "bellwether.loops";
    private static final String COUNT = "bellwether.socketLoops";
    private static final Map<String, String> OVERRIDES = Stream.of(KIND, COUNT)
            .filter(name -> System.getProperty(name) != null)
            .collect(Collectors.toUnmodifiableMap(name -> name, System::getProperty));

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        if (context.getTestMethod().isEmpty() && context.getEnclosingTestClasses().isEmpty())
            context.getTestClass().ifPresent(SocketSetup::chooseFor);
        return ConditionEvaluationResult.enabled("only chooses the sockets");
    }

    private static void chooseFor(Class<?> tests) {
        boolean isLikeContainer = tests.getSimpleName().hashCode() % 2 == 0;
        System.setProperty(COUNT, isLikeContainer ? "2" : "0");
        if (isLikeContainer && OS.LINUX.isCurrentOs())
            System.setProperty(KIND, "epoll");
        else
            System.clearProperty(KIND);
        OVERRIDES.forEach(System::setProperty);
    }

    /// Returns the flags that give another process the sockets of the running test class.
    public static List<String> jvmFlags() {
        return Stream.of(KIND, COUNT).filter(name -> System.getProperty(name) != null)
                .map(name -> "-D" + name + "=" + System.getProperty(name)).toList();
    }
}
