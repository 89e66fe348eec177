package org.bellwether.server.debug;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import jdk.jfr.consumer.RecordedEvent;

/// Counts the CPU samples of a profile, for readers who have no tool for JFR files.
final class ProfileSamples {
    private static final int LINES_MAX = 20;

    private final Map<String, Integer> byThread = new TreeMap<>();
    private final Map<String, Integer> byMethod = new TreeMap<>();

    void add(RecordedEvent event) {
        if (!event.getEventType().getName().equals(FlightProfile.JAVA_SAMPLE)) return;
        var thread = event.getThread("sampledThread");
        var stack = event.getStackTrace();
        if (thread == null || stack == null) return;
        byThread.merge(String.valueOf(thread.getJavaName()), 1, Integer::sum);
        var method = stack.getFrames().stream().map(frame -> frame.getMethod())
                .map(each -> each.getType().getName() + "." + each.getName())
                .filter(name -> name.startsWith("org.bellwether.")).findFirst();
        byMethod.merge(method.orElse("(libraries)"), 1, Integer::sum);
    }

    String summary() {
        return "Samples of running Java code. A busy thread has up to 50 per second.\n"
                + "\nBy thread:\n" + mostFrequent(byThread)
                + "\nBy innermost method of Bellwether:\n" + mostFrequent(byMethod);
    }

    private static String mostFrequent(Map<String, Integer> counts) {
        return counts.entrySet().stream()
                .sorted(Map.Entry.<String, Integer>comparingByValue().reversed()).limit(LINES_MAX)
                .map(each -> "%6d  %s\n".formatted(each.getValue(), each.getKey()))
                .collect(Collectors.joining());
    }
}
