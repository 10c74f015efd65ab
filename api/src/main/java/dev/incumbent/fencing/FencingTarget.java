package dev.incumbent.fencing;

import java.time.Duration;
import java.util.function.Supplier;

/**
 * The input of a fencing action: which predecessor to fence, and for which successor.
 *
 * @param space the cluster and election
 * @param predecessor the former leadership to fence
 * @param successor the token of the new leadership
 * @param remaining the time left until the step, the promotion or the new leadership ends,
 *     whichever is first. It is computed on each call, and is zero once that time has passed. An
 *     action checks it before every step that could affect another process
 */
public record FencingTarget(
    TokenSpace space,
    Predecessor predecessor,
    FencingToken successor,
    Supplier<Duration> remaining) {}
