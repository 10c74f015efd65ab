# shellcheck shell=sh disable=SC2154 # root, program and failed are set by the script that sources this one
# Sourced by ./incumbent and ./verify: finds a JDK and Maven, and installs them if permitted.
# Requires: root (this checkout's directory) and program (the name in messages).
# POSIX sh; all messages go to stderr.

. "$root/bin/java.sh"

# is_jdk HOME: succeeds for a Java that can build the program.
is_jdk() {
  [ -x "$1/bin/javac" ] && is_java "$1"
}

# maven ARGUMENT…: runs the Maven that was found on the JDK that was found.
maven() (
  drop_application_options
  JAVA_HOME=$java_home
  export JAVA_HOME
  exec "$mvn" "$@"
)

# is_maven PROGRAM: sets mvn, and succeeds for Maven 3.10 or later.
is_maven() {
  mvn=$1
  version=$(maven --version 2>/dev/null </dev/null | sed -n 's/.*Apache Maven \([0-9]*\)\.\([0-9]*\).*/\1 \2/p')
  # shellcheck disable=SC2086 # two numbers
  set -- $version
  [ "${1:-0}" -gt 3 ] || { [ "${1:-0}" -eq 3 ] && [ "${2:-0}" -ge 10 ]; }
}

# find_maven: the one on the PATH, or else the wrapper, which downloads Maven when it first runs. That Maven is then put
# on the PATH, for the scripts and tests that call `mvn`.
find_maven() {
  ! is_maven mvn || return 0
  is_maven "$root/mvnw" || return
  downloaded=$(maven --version 2>/dev/null </dev/null | sed -n 's/^Maven home: //p')
  PATH=${downloaded:+$downloaded/bin:}$PATH
}

# link_repository DIRECTORY: creates a local Maven repository with an empty dev/incumbent of its own. Third-party
# artifacts come from the user's repository, through links.
link_repository() (
  own=$(cd "$root" && maven -B -X -N validate 2>/dev/null </dev/null | sed -n 's/.*Using local repository at //p')
  [ -n "$own" ] && mkdir -p "$1/dev" || exit
  for entry in "$own"/* "$own"/dev/*; do
    case ${entry#"$own"/} in
      dev | dev/incumbent) ;;
      *) [ ! -d "$entry" ] || ln -s "$entry" "$1/${entry#"$own"/}" || exit ;;
    esac
  done
)

# as_root COMMAND…: succeeds only if this user can act as root without a password prompt.
as_root() {
  if [ "$(id -u)" -eq 0 ]; then
    "$@"
  else
    sudo -n "$@"
  fi
}

may_install() {
  [ -z "${INCUMBENT_NO_INSTALL:-}" ] && command -v apt-get >/dev/null && as_root true 2>/dev/null
}

# apt_install LOG PACKAGE…: a package may name alternatives, a|b, of which the first available one is used.
apt_install() {
  log=$1
  shift
  say "updating the package lists with apt-get (log: $log)"
  as_root apt-get update -q >"$log" 2>&1 || return 1
  chosen=
  for package in "$@"; do
    for name in $(printf '%s' "$package" | tr '|' ' '); do
      if apt-cache show "$name" >/dev/null 2>&1; then
        chosen="$chosen $name"
        break
      fi
    done
  done
  say "installing$chosen with apt-get"
  # shellcheck disable=SC2086 # a list of names
  as_root env DEBIAN_FRONTEND=noninteractive \
    apt-get install -y -q --no-install-recommends $chosen >>"$log" 2>&1 </dev/null
}

# install_build_tool PACKAGE: fails if installing is not permitted, and exits if apt-get fails.
install_build_tool() {
  may_install || return
  mkdir -p "$root/target"
  if ! apt_install "$root/target/setup.log" "$1"; then
    tail -n 20 "$root/target/setup.log" >&2
    say "apt-get failed; its output is in $root/target/setup.log"
    exit "$failed"
  fi
}

# need_build_tools: sets java_home to a JDK and mvn to Maven, or prints what to install. The wrapper needs the JDK.
need_build_tools() {
  find_java is_jdk || install_build_tool openjdk-25-jdk-headless || :
  if ! find_java is_jdk; then
    say "a JDK 25 or later was not found. Set JAVA_HOME, or install one. On macOS, run: brew install openjdk@25." \
      "On Debian 13, run: apt-get install openjdk-25-jdk-headless"
    exit "$failed"
  elif ! find_maven; then
    say "Maven 3.10 or later was not found, and ./mvnw could not download it. Put its mvn on the PATH."
    exit "$failed"
  fi
}
