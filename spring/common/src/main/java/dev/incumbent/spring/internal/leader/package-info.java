/**
 * Adapts Spring to the engine in {@code dev.incumbent.internal.leader}, which Quarkus shares. The
 * rules of campaigning, catching up and handing over are there. This package decides what Spring's
 * declarations mean, and may use its scheduler and events, but no data source.
 *
 * <p>Start with {@code LeaderOnlyDeclarations}, which reads a method's annotations. The parent's
 * {@code LeaderElections} owns the engine, and its {@code LeaderOnlyInterceptor} passes each call
 * on. {@code CandidateProperties} binds the replica's priority. {@code SpringScheduler} runs
 * catch-up calls, and {@code SharedSchedulers} warns if elections share a thread. {@code
 * LeadershipEvents} publishes changes of leader, and {@code LeadershipLog} logs them.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.spring.internal.leader;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
