package org.bellwether.machine.call;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.bellwether.api.Bytes;
import org.bellwether.api.Result;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;
import org.bellwether.machine.scope.Take;

/// The result of [PopRelease#REDELIVER_POPS].
///
/// @param elements how many have returned to each queue, by its printable name
public record ReturnedJobs(long pops, SortedMap<String, Long> elements) {
    public static ReturnedJobs of(long pops, List<Take> takes) {
        var elements = new TreeMap<String, Long>();
        for (var take : takes) {
            int database = take.key().database();
            elements.merge(
                    "'" + take.key().key() + "'"
                            + (database == 0 ? "" : " in database " + database),
                    take.elements(), Long::sum);
        }
        return new ReturnedJobs(pops, elements);
    }

    /// Also reads the result of [PopRelease#RETURN_POPS], which names no queue.
    public static ReturnedJobs in(Result result) {
        var elements = new TreeMap<String, Long>();
        if (result instanceof Result.Amount(long pops)) {
            if (pops > 0) elements.put("their queues", pops);
            return new ReturnedJobs(pops, elements);
        }
        var in = new FieldReader(((Result.Output) result).bytes().array());
        long pops = in.i64();
        while (!in.isAtEnd())
            elements.put(in.text(), in.i64());
        return new ReturnedJobs(pops, elements);
    }

    public Result asResult() {
        var out = new FieldWriter(64).i64(pops);
        elements.forEach((queue, count) -> out.text(queue).i64(count));
        return new Result.Output(Bytes.wrap(out.toBytes()));
    }
}
