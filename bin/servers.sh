# shellcheck shell=sh disable=SC2154 # root and failed are set by the script that sources this one
# Sourced by ./verify after setup.sh: installs the servers and tools that a suite needs, or prints how to.
# To use your own copy of a program, set its variable below to its path. The tests also read INCUMBENT_TEST_REDIS,
# INCUMBENT_TEST_CHROMIUM and INCUMBENT_TEST_GO. A tool from npm must be in a node_modules/.bin with its other packages.

# from_debian PROGRAM PACKAGE…: installs the packages unless the program is there.
from_debian() {
  wanted=$1
  shift
  has_program "$wanted" && return
  if may_install; then
    mkdir -p "$root/target"
    apt_install "$root/target/setup.log" "$@" || tail -n 20 "$root/target/setup.log" >&2
  fi
  has_program "$wanted" && return
  say "$wanted is not installed. On Debian, run: apt-get install $*"
  exit "$failed"
}

# has_program NAME|PATTERN: on the PATH, in /usr/sbin, or matching an absolute pattern.
has_program() {
  # shellcheck disable=SC2086 # may be a pattern
  for found in $1 "/usr/sbin/$1" "$(command -v "$1")"; do
    case $found in /*) [ ! -e "$found" ] || return 0 ;; esac
  done
  return 1
}

# from_conda VARIABLE PROGRAM PACKAGES [DIRECTORY]: exports the path of a server that Debian lacks, installed below
# target/servers.
from_conda() {
  [ -z "$(printenv "$1")" ] || return 0
  prefix=$root/target/servers/${4:-${3%=*}}
  if [ ! -x "$prefix/bin/$2" ] && [ -z "${INCUMBENT_NO_INSTALL:-}" ] && command -v micromamba >/dev/null; then
    say "installing $3 with micromamba"
    mkdir -p "$root/target"
    # shellcheck disable=SC2086 # a list of packages
    micromamba create -y -p "$prefix" -c conda-forge $3 >"$root/target/setup.log" 2>&1 </dev/null ||
      tail -n 20 "$root/target/setup.log" >&2
  fi
  if [ ! -x "$prefix/bin/$2" ]; then
    say "$2 is not installed. Set $1 to its path, or run: micromamba create -p $prefix -c conda-forge $3"
    exit "$failed"
  fi
  export "$1=$prefix/bin/$2"
}

# from_npm VARIABLE PROGRAM VERSION [PACKAGES]: the same for packages of npm, whose install scripts are not run.
# They are installed again when the list changes.
from_npm() {
  [ -z "$(printenv "$1")" ] || return 0
  from_debian node nodejs
  prefix=$root/target/servers/$2
  installed=$prefix/node_modules/.bin/$2
  pinned="$2@$3 ${4:-}"
  if { [ ! -x "$installed" ] || [ "$(cat "$prefix/pinned" 2>/dev/null)" != "$pinned" ]; } &&
    [ -z "${INCUMBENT_NO_INSTALL:-}" ]; then
    from_debian npm npm
    say "installing $2 $3 with npm"
    mkdir -p "$prefix"
    # shellcheck disable=SC2086 # a list of packages
    if npm install --prefix "$prefix" --ignore-scripts --no-audit --no-fund --no-update-notifier $pinned \
      >"$root/target/setup.log" 2>&1 </dev/null; then
      echo "$pinned" >"$prefix/pinned"
    else
      tail -n 20 "$root/target/setup.log" >&2
    fi
  fi
  if [ ! -x "$installed" ]; then
    say "$2 is not installed. Set $1 to its path, or run: npm install --prefix $prefix --ignore-scripts $2@$3${4:+ $4}"
    exit "$failed"
  fi
  export "$1=$installed"
}

# Debian's Node.js is too old for the agent's client.
need_node() {
  node -e 'process.exit(parseInt(process.versions.node) < 26 ? 1 : 0)' 2>/dev/null ||
    from_conda INCUMBENT_TEST_NODE node nodejs=26
}

need_mdbook() {
  from_conda INCUMBENT_MDBOOK mdbook mdbook=0.5
}

need_postgres() {
  has_program initdb || from_debian '/usr/lib/postgresql/*/bin/initdb' postgresql
}

# need_servers SUITE…
need_servers() {
  for needing; do
    case $needing in
      postgresql | spring)
        need_postgres
        from_debian pgbouncer pgbouncer
        [ "$needing" != spring ] || from_debian pgpool pgpool2
        ;;
      frameworks)
        need_postgres
        need_servers kubernetes
        ;;
      mariadb)
        from_debian mariadbd mariadb-server-core
        from_debian mariadb mariadb-client-core
        from_debian /usr/lib/galera/libgalera_smm.so galera-4
        from_debian garbd galera-arbitrator-4
        ;;
      mysql) from_conda MYSQLD mysqld mysql-server ;;
      pools)
        need_servers postgresql mariadb mysql
        from_debian pgpool pgpool2
        from_debian openssl openssl
        ;;
      etcd)
        from_debian etcd etcd-server
        from_debian etcdctl etcd-client
        ;;
      consul) from_conda INCUMBENT_TEST_CONSUL consul consul ;;
      cluster) need_postgres ;;
      redis)
        need_postgres
        from_debian redis-server redis-server
        from_debian openssl openssl
        from_conda INCUMBENT_TEST_VALKEY valkey-server valkey-server
        ;;
      mongodb)
        from_debian openssl openssl
        from_conda INCUMBENT_TEST_MONGOD mongod mongodb
        ;;
      dynamodb) from_npm INCUMBENT_TEST_DYNALITE dynalite 4.0.0 ;;
      s3)
        from_conda INCUMBENT_TEST_WEED weed seaweedfs=4.18
        from_conda INCUMBENT_TEST_OLD_WEED weed seaweedfs=4.09 seaweedfs-old
        from_conda INCUMBENT_TEST_MINIO minio minio-server=2025.01.20.14.49.07
        ;;
      browser)
        from_debian chromium chromium
        need_node
        need_postgres
        ;;
      languages)
        need_servers postgresql mariadb mysql
        need_node
        for library in pip setuptools wheel psycopg psycopg2 asyncpg pymysql django gunicorn gevent fastapi uvicorn \
          aiomysql sqlalchemy celery redis apscheduler; do
          from_debian "/usr/lib/python3/dist-packages/$library" "python3-$library"
        done
        from_debian redis-server redis-server
        from_debian '/usr/lib/uwsgi/plugins/python3*_plugin.so' uwsgi-core uwsgi-plugin-python3
        from_conda INCUMBENT_TEST_NEWEST_PYTHON python3.14 \
          'python=3.14 sqlalchemy=2 greenlet django psycopg pymysql' python-newest
        from_debian '/usr/lib/python3.*/ensurepip/__init__.py' python3-venv
        # Another Python on the PATH would not find Debian's libraries.
        export INCUMBENT_TEST_PYTHON="${INCUMBENT_TEST_PYTHON:-/usr/bin/python3}"
        from_debian go golang-go
        from_debian /usr/share/gocode/src/github.com/lib/pq golang-github-lib-pq-dev
        from_debian /usr/share/gocode/src/github.com/go-sql-driver/mysql golang-github-go-sql-driver-mysql-dev
        from_debian npm npm
        from_conda INCUMBENT_TEST_RUFF ruff ruff=0.16.9
        from_conda INCUMBENT_TEST_MYPY mypy mypy=2.3.0
        from_npm INCUMBENT_TEST_ESLINT eslint 10.17.0 \
          '@eslint/js@10.0.1 prettier@3.10.3 typescript@7.1.2 @types/node@26.6.13'
        from_npm INCUMBENT_TEST_JEST jest 30.5.2 'pg@8.23.1 @types/pg@8.23.1 mysql2@3.27.0 @types/node@26.6.13'
        # @prisma/client and its adapters have no release for Prisma 8. postgres3 is old on purpose.
        from_npm INCUMBENT_TEST_PRISMA prisma 7.10.1 '@prisma/client@7.10.1 @prisma/adapter-pg@7.10.1
          drizzle-orm@0.45.4 kysely@0.29.10 sequelize@6.37.8 knex@3.3.0 postgres@4.4.0 typeorm@1.1.4
          @mikro-orm/postgresql@7.2.16 @nestjs/core@12.9.0 @nestjs/common@12.9.0 reflect-metadata@0.2.2 rxjs@7.8.2
          @prisma/adapter-mariadb@7.10.1 @mikro-orm/mysql@7.2.16 postgres3@npm:postgres@3.4.7
          pg@8.23.1 @types/pg@8.23.1 mysql2@3.27.0 @types/node@26.6.13'
        ;;
      kubernetes)
        need_servers etcd
        from_conda INCUMBENT_TEST_KUBE_APISERVER kube-apiserver kubernetes-server
        ;;
      cli)
        from_debian script bsdutils
        from_debian tini tini
        from_debian openssl openssl
        from_debian promtool 'promtool|prometheus'
        from_debian prometheus prometheus
        from_debian gcc gcc
        from_debian /usr/include/stdio.h libc6-dev
        ;;
      packages)
        need_servers kubernetes
        from_debian ip iproute2
        from_debian tcpdump tcpdump
        from_debian curl curl
        from_debian adduser adduser
        from_debian tini tini
        from_debian systemd-analyze systemd
        need_node
        for library in pip setuptools wheel; do
          from_debian "/usr/lib/python3/dist-packages/$library" "python3-$library"
        done
        export INCUMBENT_TEST_PYTHON="${INCUMBENT_TEST_PYTHON:-/usr/bin/python3}"
        from_debian go golang-go
        from_debian npm npm
        from_debian gpg gpg gpg-agent
        need_mdbook
        ;;
      lab | members)
        from_debian gcc gcc
        from_debian /usr/include/stdio.h libc6-dev
        ;;
      long)
        need_servers postgresql mariadb etcd lab
        from_debian mariadb-dump mariadb-client
        from_debian '/usr/lib/*/faketime/libfaketime.so.1' libfaketime
        from_debian ip iproute2
        from_debian iptables iptables
        from_debian /usr/include/libnetfilter_queue libnetfilter-queue-dev
        ;;
      soak)
        need_postgres
        need_node
        from_debian python3 python3
        from_debian go golang-go
        ;;
      bench) from_debian strace strace ;;
      ci) need_servers postgresql mariadb etcd consul ;;
    esac
  done
}
