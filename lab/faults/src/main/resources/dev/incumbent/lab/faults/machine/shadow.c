/* A preload library that tracks which parts of the directory $INCUMBENT_DATA would survive a power loss. In
 * $INCUMBENT_SHADOW, each file has the contents and each directory the entries that it had at its last sync.
 *
 *   files/ID        a file's contents, by the file's identity
 *   folders/ID      a directory's entries: hard links to files/ID, symbolic links to ../folders/ID
 *   root            a symbolic link to the record of the data directory itself
 *
 * `cp -rL root TARGET` creates the directory that a machine would find after a power loss. An entry whose file was never
 * synced is an empty file there, because nothing guarantees more. */
#define _GNU_SOURCE
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static const char *data, *shadow;
static int (*real_fsync)(int);
static int (*real_fdatasync)(int);
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

static void die(const char *what) {
  fprintf(stderr, "shadow: %s: %s\n", what, strerror(errno));
  abort();
}

/* Inode numbers are reused, so the identity includes the birth time. */
static void record_of(int file, const char *kind, char *path) {
  struct statx info;
  if (statx(file, "", AT_EMPTY_PATH, STATX_INO | STATX_BTIME, &info)) die("statx");
  snprintf(path, PATH_MAX, "%s/%s/%llu-%lld-%u", shadow, kind, (unsigned long long)info.stx_ino,
           (long long)info.stx_btime.tv_sec, info.stx_btime.tv_nsec);
}

/* Truncates the synced copy only after writing the new contents, because this process may be killed at any time. */
static void save_file(int file) {
  static char block[1 << 20];
  char record[PATH_MAX], self[64];
  record_of(file, "files", record);
  snprintf(self, sizeof self, "/proc/self/fd/%d", file);
  int from = open(self, O_RDONLY | O_CLOEXEC);
  int to = open(record, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
  if (from < 0 || to < 0) die(record);
  off_t at = 0;
  for (ssize_t got; (got = pread(from, block, sizeof block, at)) > 0; at += got)
    if (pwrite(to, block, (size_t)got, at) != got) die(record);
  if (ftruncate(to, at)) die(record);
  close(from);
  close(to);
}

/* Points an entry in a directory's record at the file that the name currently refers to. */
static void save_entry(const char *dir, const char *name, int file, int is_dir) {
  char record[PATH_MAX], link_path[PATH_MAX + NAME_MAX + 2], temporary[PATH_MAX + 16];
  struct stat target, existing;
  record_of(file, is_dir ? "folders" : "files", record);
  snprintf(link_path, sizeof link_path, "%s/%s", dir, name);
  snprintf(temporary, sizeof temporary, "%s/temporary", shadow);
  unlink(temporary);
  if (is_dir) {
    if (mkdir(record, 0700) && errno != EEXIST) die(record);
    if (symlink(record, temporary)) die(temporary);
  } else {
    int created = open(record, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
    if (created < 0 || fstat(created, &target)) die(record);
    close(created);
    if (!lstat(link_path, &existing) && existing.st_ino == target.st_ino) return;
    if (link(record, temporary)) die(temporary);
  }
  if (rename(temporary, link_path)) die(link_path);
}

static void for_each_entry(int dir, void (*visit)(const char *record, int dir, const char *name), const char *record) {
  int again = openat(dir, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  DIR *names = again < 0 ? NULL : fdopendir(again);
  if (!names) die("a folder");
  for (struct dirent *entry; (entry = readdir(names));)
    if (strcmp(entry->d_name, ".") && strcmp(entry->d_name, "..")) visit(record, dir, entry->d_name);
  closedir(names);
}

static void add_entry(const char *record, int dir, const char *name) {
  struct stat info;
  int file = openat(dir, name, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
  if (file < 0) return; /* deleted concurrently */
  if (fstat(file, &info)) die(name);
  save_entry(record, name, file, S_ISDIR(info.st_mode));
  close(file);
}

static int real_dir;

static void remove_entry(const char *record, int dir, const char *name) {
  (void)record;
  struct stat info;
  if (fstatat(real_dir, name, &info, AT_SYMLINK_NOFOLLOW) && errno == ENOENT) unlinkat(dir, name, 0);
}

static void save_directory(int dir) {
  char record[PATH_MAX];
  record_of(dir, "folders", record);
  if (mkdir(record, 0700) && errno != EEXIST) die(record);
  for_each_entry(dir, add_entry, record);
  int kept = open(record, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (kept < 0) die(record);
  real_dir = dir;
  for_each_entry(kept, remove_entry, record);
  close(kept);
}

static void save_tree(const char *unused, int dir, const char *name) {
  (void)unused;
  struct stat info;
  int file = openat(dir, name, O_RDONLY | O_NOFOLLOW | O_CLOEXEC);
  if (file < 0 || fstat(file, &info)) die(name);
  if (S_ISDIR(info.st_mode)) {
    for_each_entry(file, save_tree, "");
    save_directory(file);
  } else if (S_ISREG(info.st_mode)) {
    save_file(file);
  }
  close(file);
}

/* Everything that exists when the process starts counts as synced. */
__attribute__((constructor)) static void init(void) {
  char path[PATH_MAX], record[PATH_MAX];
  real_fsync = dlsym(RTLD_NEXT, "fsync");
  real_fdatasync = dlsym(RTLD_NEXT, "fdatasync");
  data = getenv("INCUMBENT_DATA");
  shadow = getenv("INCUMBENT_SHADOW");
  if (!data || !shadow) return;
  snprintf(path, sizeof path, "%s/root", shadow);
  if (!access(path, F_OK)) return;
  snprintf(record, sizeof record, "%s/files", shadow);
  mkdir(record, 0700);
  snprintf(record, sizeof record, "%s/folders", shadow);
  mkdir(record, 0700);
  save_tree("", AT_FDCWD, data);
  int dir = open(data, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (dir < 0) die(data);
  record_of(dir, "folders", record);
  close(dir);
  if (symlink(record, path)) die(path);
}

static int synced(int file, int result) {
  char self[64], path[PATH_MAX];
  if (result || !data || !shadow) return result;
  snprintf(self, sizeof self, "/proc/self/fd/%d", file);
  ssize_t length = readlink(self, path, sizeof path - 1);
  if (length < 0) return result;
  path[length] = 0;
  size_t prefix = strlen(data);
  struct stat info;
  if (strncmp(path, data, prefix) || (path[prefix] && path[prefix] != '/') || fstat(file, &info)) return result;
  pthread_mutex_lock(&lock);
  if (S_ISDIR(info.st_mode)) {
    save_directory(file);
  } else {
    save_file(file);
  }
  pthread_mutex_unlock(&lock);
  return result;
}

int fsync(int file) { return synced(file, real_fsync(file)); }

int fdatasync(int file) { return synced(file, real_fdatasync(file)); }
