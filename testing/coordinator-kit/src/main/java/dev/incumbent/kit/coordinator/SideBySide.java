package dev.incumbent.kit.coordinator;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Runs the checks of a {@link CoordinatorKit} concurrently if JUnit's parallel execution is
 * enabled. This saves time, because most checks wait for leases. {@link CoordinatorKit#backend} is
 * then called from several threads.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@Execution(ExecutionMode.CONCURRENT)
public @interface SideBySide {}
