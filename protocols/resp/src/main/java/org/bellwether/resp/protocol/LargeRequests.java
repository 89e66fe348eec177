package org.bellwether.resp.protocol;

import java.util.function.Predicate;
import org.bellwether.redis.toolkit.Arguments;

/// The limits for requests that exceed the usual [RequestLimits]. A connection reserves memory
/// before it reads such a request.
///
/// @param argumentsMax number of arguments, including the command's name
/// @param bytesMax     size of all arguments together
/// @param areTakenBy   gets the first one or two arguments, which name the command
public record LargeRequests(int argumentsMax, int bytesMax, Predicate<Arguments> areTakenBy) {}
