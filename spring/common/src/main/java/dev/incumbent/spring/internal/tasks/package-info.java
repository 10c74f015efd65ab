/**
 * Decides what a task inherits from the leader, job or lock that submitted it. By default that is
 * its {@code Lineage}, with which the fence checks the task's commits.
 *
 * <p>Start with {@code ExecutorLineage}, which wraps the tasks of Spring's executors in a {@code
 * PoolTask}. {@code SchedulerLineage} does so for schedulers, and {@code AsyncLineage} covers
 * {@code @Async} on any executor. {@code LeadershipPropagation} passes the leadership itself, if
 * the application asks for that. {@code CommitSynchronization} marks the callbacks of a commit.
 *
 * <p>It changes the application's executor and scheduler beans and its {@code @Async} proxies. It
 * uses no other feature, and no store.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.spring.internal.tasks;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
