/**
 * The database fault run. {@code FaultRun} applies a seeded {@code Plan} to a {@code Deployment},
 * and {@code Checker} and {@code QueueChecker} judge the result. {@code CompatibilityTest} applies
 * {@code StackContract} to each {@code Cell} of pools and drivers. See docs/internals/tests.md.
 */
package dev.incumbent.lab.database;
