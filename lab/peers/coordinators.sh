#!/bin/sh
# How long a crash, a pause and a hand-over take over each coordinator, beside the same server's own way, as a table.
#
#   lab/peers/coordinators.sh [RUNS [SECONDS]]    5 runs unless said; none is begun after so many seconds (330)
#
#   INCUMBENT_TEST_CONSUL           the program consul, if it is not on the path
#   INCUMBENT_TEST_KUBE_APISERVER   the program kube-apiserver, likewise
#
# Needs etcd, mariadb and consul; what is missing is left out, with a word on stderr. Writes to target/ folders only.
set -eu

program=coordinators.sh
root=$(readlink -f "$(dirname "$0")/../..")
failed=2
. "$root/bin/setup.sh"
need_build_tools
cd "$root"

modules=coordinators/etcd,coordinators/zookeeper,coordinators/consul,coordinators/jdbc,coordinators/kubernetes,lab/peers
JAVA_HOME=$java_home mvn -q -B -pl "$modules" -am test-compile \
  dependency:build-classpath -Dmdep.outputFile=target/coordinators.cp >&2

cd lab/peers
exec "$java_home/bin/java" -cp "target/test-classes:target/classes:$(cat target/coordinators.cp)" \
  dev.incumbent.lab.peers.CoordinatorTimes "${1:-5}" "${2:-330}"
