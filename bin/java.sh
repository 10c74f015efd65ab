# shellcheck shell=sh disable=SC2154 # program is set by the script that sources this file
# Finds Java and starts the command line with the right JVM options. Shared by the distribution's bin/incumbent
# and, through setup.sh, the scripts of a checkout.
# Requires: program (the name in messages) and failed (the exit code of a failure; read_arguments sets it).
# A script that calls exec_java starts with incumbent_environment=$(export -p).
# POSIX sh; all messages go to stderr.

say() {
  printf '%s: %s\n' "$program" "$*" >&2
}

# java_version HOME: prints the version, from the file that every JDK carries. No JVM is started.
java_version() {
  [ -r "$1/release" ] || return 1
  while IFS='=' read -r key value; do
    case $key in
      JAVA_VERSION)
        value=${value#\"}
        printf '%s\n' "${value%%[!0-9.]*}"
        return
        ;;
    esac
  done <"$1/release"
  return 1
}

# java_major HOME: prints the feature release.
java_major() {
  value=$(java_version "$1") && [ -n "$value" ] && printf '%s\n' "${value%%.*}"
}

# class_archive DIRECTORY: prints the path of a distribution's class data archive for the Java that was found. The
# version is in the name, because a JVM that rejects an archive does not use its default archive either.
class_archive() {
  printf '%s/classes-%s.jsa\n' "$1" "$(java_version "$java_home")"
}

# is_java HOME: succeeds for a JRE or JDK that can run the program.
is_java() {
  [ -x "$1/bin/java" ] && [ "$(java_major "$1" || echo 0)" -ge 17 ]
}

# java_homes: prints the candidates, the most deliberate choice first. A distribution can have its own runtime.
java_homes() {
  [ -z "${incumbent_lib:-}" ] || printf '%s\n' "$incumbent_lib/runtime"
  [ -z "${JAVA_HOME:-}" ] || printf '%s\n' "$JAVA_HOME"
  on_path=$(command -v java) && on_path=$(readlink -f "$on_path") && printf '%s\n' "${on_path%/bin/java}"
  for home in /usr/lib/jvm/* /opt/java/* /opt/jdk* "${HOME:-}"/.sdkman/candidates/java/*; do
    [ ! -x "$home/bin/java" ] || printf '%s\n' "$home"
  done
}

# find_java is_java|is_jdk: sets java_home, or fails. INCUMBENT_JAVA, a java binary, takes precedence.
find_java() {
  if [ -n "${INCUMBENT_JAVA:-}" ]; then
    java_home=$(readlink -f "$INCUMBENT_JAVA") || java_home=
    java_home=${java_home%/bin/java}
    "$1" "$java_home" && return
    if is_java "$java_home"; then
      say "INCUMBENT_JAVA=$INCUMBENT_JAVA has no javac next to it, and building requires one. Set it to the java of a JDK."
    else
      say "INCUMBENT_JAVA=$INCUMBENT_JAVA is not Java 17 or later. Set it to the path of a bin/java, or unset it."
    fi
    exit "$failed"
  fi
  java_home=
  while IFS= read -r home; do
    if "$1" "$home"; then
      java_home=$home
      return
    fi
  done <<EOF
$(java_homes)
EOF
  return 1
}

# require_java: sets java_home, or exits. A java on the PATH that is only a shim (asdf, jenv, macOS) is asked for
# its home. That starts a JVM, so it is the last resort.
require_java() {
  find_java is_java && return
  java_home=$(java -XshowSettings:properties -version 2>&1 </dev/null | sed -n 's/^ *java\.home = //p')
  is_java "$java_home" && return
  say "Java 17 or later was not found. Set JAVA_HOME, or install it (Debian: apt-get install default-jre-headless)."
  exit "$failed"
}

# read_arguments ARGUMENT…: sets failed and vm, the JVM options that suit the command.
read_arguments() {
  failed=2
  # Short commands live for less than a second: no time for the optimizing compiler or a parallel
  # collector to pay off.
  vm='-XX:TieredStopAtLevel=1 -XX:+UseSerialGC'
  for argument; do
    case $argument in
      --) break ;;
      # A 2 would be mistaken for the exit code of the user's command.
      run) failed=125 ;;
      # By default, the heap starts at 1/64 of the machine's memory, and a long-lived process touches a third of it.
      agent) vm="$vm -Xms32m -Xmn8m" ;;
      server)
        # On two CPUs, the optimizing compiler competes with the server for most of a minute under full load,
        # while a server's usual work is short, rare and latency-sensitive. Growing the heap also costs more
        # there than collecting a small young generation (docs/reference/benchmarks.md).
        vm=
        [ "$(nproc 2>/dev/null || getconf _NPROCESSORS_ONLN)" -gt 2 ] ||
          vm='-XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=0.1 -Xmn32m'
        ;;
    esac
  done
}

# exec_java JAVA_ARGUMENT…: replaces this shell with the JVM that was found. The first three options keep Java 24
# and later from warning about the bundled libraries.
exec_java() {
  # Java encodes file names in the locale's character set, which is ASCII under cron. The property lets the program
  # give the caller's locale back to the commands that it starts.
  if [ -d /usr/lib/locale/C.utf8 ] || [ -d /usr/lib/locale/C.UTF-8 ]; then
    set -- "-Dincumbent.caller.locale=${LC_ALL+LC_ALL=$LC_ALL}" "$@"
    export LC_ALL=C.UTF-8
  fi
  # To create its file for jps and jstat, the JVM leaves the working directory, and stays in /tmp/hsperfdata_USER if it
  # cannot read that directory. Relative paths, such as that of an SQLite file, would silently point there.
  [ -r . ] || vm="$vm -XX:+PerfDisableSharedMem"
  # shellcheck disable=SC2086 # a list of options
  set -- "$java_home/bin/java" -XX:+IgnoreUnrecognizedVMOptions --sun-misc-unsafe-memory-access=allow \
    --enable-native-access=ALL-UNNAMED -XX:-MaxFDLimit $vm -Xlog:disable -Xlog:all=error:stderr "$@"
  # The command of `run` inherits the environment, so restore the variables whose names the scripts have reused.
  command eval "${incumbent_environment:-}" 2>/dev/null
  exec "$@"
}
