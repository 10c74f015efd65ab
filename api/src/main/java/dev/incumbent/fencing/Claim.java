package dev.incumbent.fencing;

import java.time.Duration;
import java.util.function.Supplier;

/**
 * A new leader's request to take over a fence: its identity, and how long it remains valid.
 *
 * @param remaining the time left until the leadership's deadline, computed on each call; zero once
 *     it has passed. A fence checks it before every step that could affect another leader
 */
public record Claim(
    TokenSpace space, FencingToken token, GrantId grant, Supplier<Duration> remaining) {}
