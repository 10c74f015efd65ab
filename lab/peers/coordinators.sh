#!/bin/sh
# How long a crash, a pause and a hand-over take over each coordinator, beside the same server's own way, as a table.
#
#   lab/peers/coordinators.sh [RUNS [SECONDS [COORDINATOR...]]]
#   lab/peers/coordinators.sh quick [RUNS [SECONDS [COORDINATOR...]]]
#   lab/peers/coordinators.sh idle [SECONDS [COORDINATOR...]]
#   lab/peers/coordinators.sh outage [RUNS [COORDINATOR...]]
#   lab/peers/coordinators.sh crash [RUNS [COORDINATOR...]]
#
#   RUNS           of each measurement; default 5
#   SECONDS        no crash or pause starts after this time; default 330. With 0, only hand-overs are measured
#   COORDINATOR    etcd, zookeeper, consul, kubernetes or jdbc; default all. The first two forms also take
#                  postgresql or mariadb
#   quick          measures only Incumbent's crashes, no pauses, and then hand-overs until SECONDS have passed
#   idle           instead counts idle requests, writes and log bytes, for SECONDS each; default 60. Not for consul
#   outage         instead measures the gap in a leader's writes while its coordinator is frozen; not for jdbc.
#                  It needs PostgreSQL and psql
#   crash          instead measures a crash with and without detectCrashesIn, on kubernetes and etcd. It needs PostgreSQL
#
#   INCUMBENT_TEST_CONSUL           the program consul, if it is not on the path
#   INCUMBENT_TEST_KUBE_APISERVER   the program kube-apiserver, likewise
#   INCUMBENT_BASELINE_JAR          the absolute path of an earlier release's runnable jar, to compare with on etcd,
#                                   ZooKeeper and PostgreSQL; not for outage and crash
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

quick=false
if [ "${1:-}" = quick ]; then
  quick=true
  shift
fi

if [ "${1:-}" = idle ]; then
  main="IdleRequests ${2:-60}"
elif [ "${1:-}" = outage ]; then
  main="OutageGaps ${2:-5}"
elif [ "${1:-}" = crash ]; then
  main="CrashTimes ${2:-5}"
else
  main="CoordinatorTimes ${1:-5} ${2:-330}"
fi
shift $(($# < 2 ? $# : 2))

cd lab/peers
exec "$java_home/bin/java" -Dquick=$quick -cp "target/test-classes:target/classes:$(cat target/coordinators.cp)" \
  dev.incumbent.lab.peers.$main "$@"
