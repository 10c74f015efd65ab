package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.jobs.internal.schedule.JobOptions;
import dev.incumbent.jobs.internal.schedule.JobPlan;
import dev.incumbent.jobs.internal.schedule.JobPlan.Leader;
import dev.incumbent.jobs.internal.schedule.JobPlan.Step;
import dev.incumbent.jobs.internal.schedule.JobRow;
import dev.incumbent.jobs.internal.schedule.RepeatRule;
import dev.incumbent.jobs.internal.schedule.RepeatRule.End;
import dev.incumbent.jobs.internal.schedule.SecondaryDelay;
import dev.incumbent.jobs.internal.table.JobTable;
import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;

/**
 * A leader's decisions and SQL as they were in the last release, compiled from the git history. It
 * takes and returns today's values, which it copies to and from the release's classes.
 */
final class ReleasedPlan {
  private static final String COMMIT = "10b03c98";
  private static final String SOURCES =
      ".*/(JobPlan|JobDefinition|JobInfo|CronSchedule|RunRecord|RunState|SecondaryDelay|UnknownOutcome"
          + "|JobTable|(schedule|cron)/[A-Z]\\w+)\\.java";

  /** The classes that have moved since, from today's name to the release's. */
  private static final Map<String, String> MOVED =
      Map.of(
          JobPlan.class.getName(), "dev.incumbent.jobs.JobPlan",
          SecondaryDelay.class.getName(), "dev.incumbent.jobs.SecondaryDelay");

  private final ClassLoader release;
  private final Object plan;
  private final Object table;

  /** The same job, as an application on the release declares it. */
  ReleasedPlan(ClassLoader release, JobPlan today) {
    this.release = release;
    JobOptions options = today.job().options();
    RepeatRule repeats = options.repeats();
    Class<?> type = load(JobDefinition.class, true);
    Object job =
        today
            .job()
            .schedule()
            .map(it -> call(type, "of", JobSimulation.JOB, it.expression(), it.zone()))
            .orElseGet(() -> call(type, "onRequest", JobSimulation.JOB));
    job = call(job, "catchUp", options.catchUp());
    job = set(job, "skipAfter", options.skipAfter());
    job = set(job, "timeout", options.timeout());
    job = set(job, "backoff", repeats.backoff());
    job = set(job, "maxAttempts", repeats.maxAttempts().stream().boxed().findAny());
    job =
        set(
            job,
            "onUnknownOutcome",
            Optional.of(repeats.onUnknownOutcome())
                .filter(it -> it != UnknownOutcome.RUN_AGAIN_IF_SAFE));
    job = call(job, "forRunner", repeats.transactional());
    plan = create(load(JobPlan.class, true), job, today.replica(), copy(today.secondary(), true));
    table =
        create(
            load(JobTable.class, true),
            SqlDialect.H2,
            Optional.empty(),
            Optional.of(JobSimulation.CLOCK));
  }

  /** Reads the row with the release's SQL, and decides. */
  Optional<Step> step(Connection connection, Instant now, Leader leader) {
    Object reading = call(table, "read", connection, JobSimulation.JOB);
    Object row = ((Optional<?>) call(reading, "row", JobSimulation.JOB)).orElseThrow();
    return ((Optional<?>) copy(call(plan, "step", row, now, leader), false)).map(Step.class::cast);
  }

  boolean write(Connection connection, JobRow row, Step step, int historySize) {
    return (Boolean) call(table, "write", connection, row, step, historySize);
  }

  /** What the release's runner records. */
  RunRecord ended(RunRecord run, Instant now, End end, boolean hasCommitted) {
    Object result =
        switch (end) {
          case FAILED -> call(plan, "failed", run, now, "It threw.");
          case TIMED_OUT -> call(plan, "timedOut", run, now);
          case NOT_STARTED, STOPPED_AT_SIGNAL, CUT_SHORT ->
              call(plan, "interrupted", run, now, "It was stopped.");
        };
    return (RunRecord)
        copy(hasCommitted ? call(plan, "committedElsewhere", run, result, now) : result, false);
  }

  private Object set(Object job, String option, Optional<?> value) {
    return value.map(it -> call(job, option, it)).orElse(job);
  }

  private Object call(Object target, String name, Object... arguments) {
    Class<?> type = target instanceof Class<?> given ? given : target.getClass();
    Method method =
        find(
            Stream.of(type.getDeclaredMethods()).filter(it -> it.getName().equals(name)),
            arguments);
    try {
      return method.invoke(target, Stream.of(arguments).map(it -> copy(it, true)).toArray());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("The release's " + name + " failed: " + e.getCause(), e);
    }
  }

  private static Object create(Class<?> type, Object... arguments) {
    try {
      return find(Stream.of(type.getDeclaredConstructors()), arguments).newInstance(arguments);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  private static <T extends Executable> T find(Stream<T> candidates, Object[] arguments) {
    T found =
        candidates.filter(it -> it.getParameterCount() == arguments.length).findAny().orElseThrow();
    found.setAccessible(true);
    return found;
  }

  private Object copy(Object value, boolean toRelease) {
    Class<?> type = load(value.getClass(), toRelease);
    return switch (value) {
      case Optional<?> it -> it.map(content -> copy(content, toRelease));
      case List<?> it -> it.stream().map(element -> copy(element, toRelease)).toList();
      case Enum<?> it ->
          Stream.of(type.getEnumConstants())
              .filter(constant -> constant.toString().equals(it.name()))
              .findAny()
              .orElseThrow();
      case Record it when type != it.getClass() -> {
        List<Object> components = new ArrayList<>();
        for (RecordComponent component : it.getClass().getRecordComponents()) {
          components.add(copy(call(it, component.getName()), toRelease));
        }
        yield create(type, components.toArray());
      }
      default -> value;
    };
  }

  private Class<?> load(Class<?> type, boolean ofRelease) {
    String name = type.getName();
    if (!name.startsWith(Jobs.class.getPackageName())) {
      return type;
    }
    for (Map.Entry<String, String> moved : MOVED.entrySet()) {
      name =
          ofRelease
              ? name.replace(moved.getKey(), moved.getValue())
              : name.replace(moved.getValue(), moved.getKey());
    }
    try {
      return Class.forName(name, false, ofRelease ? release : Jobs.class.getClassLoader());
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Returns a loader that has the release's decisions and table, and everything else from today.
   */
  static URLClassLoader compile(Path classes) throws IOException, InterruptedException {
    Path zip = classes.resolve("sources.zip");
    Process git =
        new ProcessBuilder(
                "git", "archive", "--output=" + zip, COMMIT, "recipes/jobs/src/main/java")
            .directory(Path.of("..", "..").toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(git.waitFor()).as("%s. Fetch the full git history.", output.strip()).isZero();
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (FileSystem archive = FileSystems.newFileSystem(zip);
        Stream<Path> paths = Files.walk(archive.getPath("/"));
        var files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
      List<Path> released = paths.filter(it -> it.toString().matches(SOURCES)).toList();
      for (Path source : released) {
        Files.writeString(source, withTodaysHelpers(Files.readString(source)));
      }
      String path = System.getProperty("java.class.path");
      List<String> options = List.of("-proc:none", "-cp", path, "-d", classes.toString());
      var sources = files.getJavaFileObjectsFromPaths(released);
      assertThat(compiler.getTask(null, files, null, options, null, sources).call()).isTrue();
    }
    return new URLClassLoader(new URL[] {classes.toUri().toURL()}, Jobs.class.getClassLoader()) {
      @Override
      protected synchronized Class<?> loadClass(String name, boolean resolve)
          throws ClassNotFoundException {
        if (findResource(name.replace('.', '/') + ".class") == null) {
          return super.loadClass(name, resolve);
        }
        Class<?> loaded = findLoadedClass(name);
        return loaded != null ? loaded : findClass(name);
      }
    };
  }

  /** Two helpers have moved. The simulation has no fence, so the second only runs its argument. */
  private static String withTodaysHelpers(String source) {
    return source
        .replace("JobSettings.requireRange", JobOptions.class.getName() + ".requireRange")
        .replaceFirst(
            "(?s)JobTableAccess\\.withoutFence\\(.*?\\}\\);",
            "connection.createStatement().execute(sql);");
  }
}
