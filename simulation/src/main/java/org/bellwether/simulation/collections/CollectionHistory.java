package org.bellwether.simulation.collections;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.api.Refusal.OverLimit.Subject;
import org.bellwether.api.Result;
import org.bellwether.simulation.collections.CollectionModel.Contents;
import org.bellwether.simulation.collections.CollectionModel.Transition;
import org.bellwether.simulation.collections.CollectionRequest.Action;
import org.bellwether.simulation.history.ModelSearch;
import org.bellwether.simulation.history.ModelSearch.TimedStep;
import org.bellwether.simulation.history.Operation;
import org.bellwether.simulation.history.Verdict;
import org.jspecify.annotations.Nullable;

/// The requests on one set of [CollectionKeys] with their answers. If it is linearizable and ends
/// with reads of all keys, then no element was handed out twice, none was lost except to a request
/// with an unknown outcome, and the IDs of each stream have only risen.
public final class CollectionHistory {
    private final CollectionKind kind;
    private final ElementSize size;
    private final Map<Integer, Long> ids = new HashMap<>();
    private final CollectionModel model;
    private final List<TimedStep<List<Contents>>> steps = new ArrayList<>();
    private int unknowns;

    /// @param reply null if the outcome is unknown
    private record Answered(CollectionRequest request, @Nullable List<Integer> reply) {}

    /// The time of a request, from its call to its answer.
    public record Span(long called, long returned, DateRange dates) {}

    public CollectionHistory(CollectionKeys keys) {
        this.kind = keys.kind();
        this.size = keys.size();
        this.model = new CollectionModel(kind, size, ids);
    }

    /// Returns the number of changes with an unknown outcome. Each doubles the work of [#check].
    public int unknowns() {
        return unknowns;
    }

    /// Returns the ID of an entry as one number; 0 if no reply has shown it.
    public long idOf(int name) {
        return ids.getOrDefault(name, 0L);
    }

    public Verdict check() {
        return ModelSearch.check(CollectionModel.EMPTY, steps);
    }

    /// Adds a request, unless its outcome promises that nothing happened.
    ///
    /// @return whether the history has got an answer
    /// @throws IllegalArgumentException if the outcome is wrong in every state
    public boolean add(CollectionRequest request, Span span, Outcome outcome) {
        var reply = switch (outcome) {
            case Outcome.Applied(var result, var _) -> numbers(request, result);
            case Outcome.Refused(var why) -> numbers(why);
            case Outcome.NotLeader _, Outcome.Overloaded _, Outcome.Unknown _ -> null;
            case Outcome.Accepted _ -> throw new IllegalArgumentException("it is only accepted");
        };
        boolean isOpen = outcome instanceof Outcome.Unknown && request.action().changes();
        if (isOpen) unknowns++;
        if (isOpen || reply != null) {
            var dates = isOpen ? DateRange.ANY : span.dates;
            steps.add(new TimedStep<>(span.called, isOpen ? Operation.NEVER : span.returned,
                    state -> FieldDates.statesDuring(dates, state, request.action()).stream()
                            .flatMap(each -> model.apply(each, request).stream())
                            .filter(each -> reply == null || each.reply().equals(reply))
                            .map(Transition::state).toList(),
                    new Answered(request, reply)));
        }
        return reply != null;
    }

    private @Nullable List<Integer> numbers(Refusal why) {
        return switch (why) {
            // The disk is full, or the cluster's rules are too old for collections.
            case Refusal.StorageFull _, Refusal.Conflict _ -> null;
            // The old rules have no large strings either.
            case Refusal.OverLimit over when kind == CollectionKind.STRING
                    && over.isAbout(Subject.VALUE) ->
                null;
            case Refusal.ConditionFailed _ -> CollectionModel.flag(false);
            case Refusal.Rejected(var error) when error
                    .matches("(NOGROUP|BUSYGROUP) .*") ->
                CollectionModel.ERROR;
            default -> throw new IllegalArgumentException("a valid request is refused");
        };
    }

    private List<Integer> numbers(CollectionRequest request, Result result) {
        var numbers = switch (result) {
            case Result.Output(var reply) -> parse(request, reply.toUtf8());
            case Result.Found(var found) -> parse(request, found.value().toUtf8());
            case Result.Before(var before) ->
                before == null ? List.<Integer>of() : parse(request, before.value().toUtf8());
            case Result.Amount(long length) -> List.of((int) length);
            case Result.Absent _ -> List.<Integer>of();
            case Result.Written _ -> CollectionModel.flag(true);
            case Result.Deleted(boolean existed) -> CollectionModel.flag(existed);
            default -> throw new IllegalArgumentException("the result has a wrong type");
        };
        // `XACK` also counts trimmed entries, which the model has forgotten.
        if (kind == CollectionKind.STREAM && request.action() == Action.REMOVE) return List.of();
        // A date that has passed deletes the field at once. For the model, the field has expired.
        if (request.action() == Action.SET_DATES)
            return numbers.stream().map(each -> Math.min(each, 1)).toList();
        boolean isUnordered = request.action() == Action.READ_ALL
                && (kind == CollectionKind.HASH || kind == CollectionKind.SET);
        return isUnordered ? sorted(numbers, kind == CollectionKind.HASH ? 2 : 1) : numbers;
    }

    private static List<Integer> sorted(List<Integer> numbers, int groupSize) {
        return IntStream.range(0, numbers.size() / groupSize)
                .mapToObj(i -> numbers.subList(i * groupSize, (i + 1) * groupSize))
                .sorted(Comparator.comparing(List::getFirst)).flatMap(List::stream).toList();
    }

    /// Returns the integers and elements of a reply in RESP2 or of a string, and notes the IDs of entries.
    private List<Integer> parse(CollectionRequest request, String reply) {
        var numbers = new ArrayList<Integer>();
        long id = 0;
        for (var line : reply.lines().toList()) {
            // `GETRANGE` returns the end of the last line too.
            if (line.isEmpty()) continue;
            char first = line.charAt(0);
            int dash = line.indexOf('-');
            if (first == 'e') {
                int name = Integer.parseInt(line.substring(line.lastIndexOf('e') + 1));
                if (!line.equals(size.element(name)))
                    throw new IllegalArgumentException("element " + name + " is corrupt");
                numbers.add(name);
                if (id != 0) noteId(name, id);
            } else if (Character.isDigit(first) && dash > 0) {
                id = (Long.parseLong(line.substring(0, dash)) << CollectionKeys.SEQUENCE_BITS)
                        + Long.parseLong(line.substring(dash + 1));
            } else if (first == ':' || Character.isDigit(first)) {
                numbers.add(Integer.parseInt(line.substring(first == ':' ? 1 : 0)));
            } else if (kind == CollectionKind.STRING && first != '$' && first != '+') {
                throw new IllegalArgumentException("the string is corrupt");
            }
        }
        if (kind == CollectionKind.STREAM && request.action() == Action.ADD)
            noteId(request.name(), id);
        return numbers;
    }

    private void noteId(int name, long id) {
        var known = ids.putIfAbsent(name, id);
        if (known != null && known != id)
            throw new IllegalArgumentException("entry " + name + " has two IDs");
    }
}
