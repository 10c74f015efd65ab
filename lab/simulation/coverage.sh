#!/bin/sh
# Measures how much of the protocol code the simulation runs. Runs seeds with JaCoCo's agent, and prints the line and
# branch coverage of each package, and the protocol methods that no seed reached.
#
#   lab/simulation/coverage.sh [SEEDS] [FROM]     default: 600 seeds, starting at 1
#
# Maven downloads JaCoCo once. The output is in lab/simulation/target/coverage, with the full report in html/.
set -eu

program=coverage
failed=2
root=$(readlink -f "$(dirname "$0")/../..")
seeds=${1:-600}
from=${2:-1}
. "$root/bin/setup.sh"

cd "$root"
./incumbent --version >/dev/null
need_build_tools
JAVA_HOME=$java_home
export JAVA_HOME
out=$root/lab/simulation/target/coverage
version=$(sed -n 's:.*<jacoco.version>\(.*\)</jacoco.version>.*:\1:p' pom.xml)
agent=org.jacoco.agent-$version-runtime.jar
cli=org.jacoco.cli-$version-nodeps.jar

# fetch FILE ARTIFACT: downloads the artifact unless the file exists.
fetch() {
  [ -f "$out/$1" ] || mvn -q -B dependency:copy -N "-Dartifact=org.jacoco:$2" "-DoutputDirectory=$out" </dev/null
}

mkdir -p "$out"
rm -rf "$out/jacoco.exec" "$out/html"
fetch "$agent" "org.jacoco.agent:$version:jar:runtime"
fetch "$cli" "org.jacoco.cli:$version:jar:nodeps"
say "running $seeds seeds from $from on"
"$java_home/bin/java" -XX:+UseSerialGC "-javaagent:$out/$agent=destfile=$out/jacoco.exec,includes=dev.incumbent.*" \
  -cp target/launcher/incumbent.jar dev.incumbent.cli.Main simulate --seeds "$seeds" --from "$from" >"$out/soak.txt"
"$java_home/bin/java" -jar "$out/$cli" report "$out/jacoco.exec" --quiet --classfiles core/target/classes \
  --sourcefiles core/src/main/java --xml "$out/report.xml" --html "$out/html"
exec "$java_home/bin/java" lab/simulation/src/test/java/dev/incumbent/lab/simulation/coverage/CoverageTable.java "$out/report.xml"
