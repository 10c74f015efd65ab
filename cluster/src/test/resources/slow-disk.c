/* Preloaded into a node. Each sync takes one more millisecond for each byte of the file $SLOW_DISK. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

static int sync_with(const char *name, int file) {
  struct stat delay;
  for (long millis = 0; stat(getenv("SLOW_DISK"), &delay) == 0 && millis < delay.st_size; millis += 50) usleep(50000);
  return ((int (*)(int))dlsym(RTLD_NEXT, name))(file);
}

int fsync(int file) { return sync_with("fsync", file); }

int fdatasync(int file) { return sync_with("fdatasync", file); }
