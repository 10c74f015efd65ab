# Removes everything that a run recorded in DIR/resources, then deletes DIR. Idempotent.
#   sh teardown.sh DIR         immediately
#   sh teardown.sh DIR watch   when stdin closes, which means that the run has exited for any reason
directory=$1
if [ "${2:-}" = watch ]; then
  trap '' INT TERM HUP
  while read -r unused; do :; done
fi

# start_of PID: prints the process's start time, which distinguishes reused process ids.
start_of() {
  sed 's/.*) //' "/proc/$1/stat" 2>/dev/null | cut -d ' ' -f 20
}

kill_all() {
  while read -r kind name start; do
    case $kind in
      process) [ "$(start_of "$name")" != "$start" ] || kill -KILL "$name" 2>/dev/null ;;
      host) for pid in $(ip netns pids "$name" 2>/dev/null); do kill -KILL "$pid" 2>/dev/null; done ;;
    esac
  done <"$directory/resources"
}

if [ -f "$directory/resources" ]; then
  kill_all
  sleep 0.2
  kill_all
  while read -r kind name start; do
    case $kind in
      # libfaketime leaves its shared memory behind when a process is killed.
      process) rm -f "/dev/shm/faketime_shm_$name" "/dev/shm/sem.faketime_sem_$name" ;;
      host) ip netns del "$name" 2>/dev/null ;;
      mount) umount -l "$name" 2>/dev/null ;;
    esac
  done <"$directory/resources"
fi
rm -rf "$directory"
# A run that was killed cannot delete its copy of this script.
[ "${2:-}" != watch ] || rm -f "$0"
