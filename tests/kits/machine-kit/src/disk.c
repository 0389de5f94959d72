/* Preloaded into a child process to inject disk faults. The parent selects the fault through a control file.
 *
 *     eio        durable writes and syncs fail
 *     hang       they block until the control file changes
 *     slow 50    they take 50 ms longer
 *     full       no file grows
 *
 * Any other value disables faults. Durable writes and fdatasync calls that hit "eio" or "hang" are counted in a second file.
 * fsync is not counted, because logs use it for preallocated files. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static int is_mode(const char *wanted, int *ms) {
  char mode[16] = {0};
  const char *path = getenv("FAULTY_MODE");
  int fd = path ? open(path, O_RDONLY) : -1;
  if (fd < 0) return 0;
  ssize_t got = read(fd, mode, sizeof mode - 1);
  close(fd);
  size_t length = strlen(wanted);
  if (got <= 0 || strncmp(mode, wanted, length)) return 0;
  if (ms) *ms = atoi(mode + length);
  return 1;
}

static void count(void) {
  const char *tally = getenv("FAULTY_TALLY");
  int log = tally ? open(tally, O_WRONLY | O_CREAT | O_APPEND, 0600) : -1;
  if (log < 0) return;
  if (write(log, ".", 1) < 0) abort();
  close(log);
}

/* Applies the current fault to a durable write or sync. Returns 0 or an error number. */
static int before(int is_counted) {
  int ms = 0;
  if (is_mode("slow", &ms)) usleep(ms * 1000);
  if (is_mode("eio", NULL)) {
    if (is_counted) count();
    return EIO;
  }
  if (is_mode("hang", NULL)) {
    if (is_counted) count();
    while (is_mode("hang", NULL)) usleep(5000);
  }
  return 0;
}

static int is_durable(int fd) {
  int flags = fcntl(fd, F_GETFL);
  return flags >= 0 && (flags & O_DSYNC);
}

static int grows(int fd, off64_t end) {
  struct stat64 file;
  return !fstat64(fd, &file) && S_ISREG(file.st_mode) && end > file.st_size;
}

typedef ssize_t (*pwrite_call)(int, const void *, size_t, off64_t);
typedef int (*sync_call)(int);

static ssize_t faulty_pwrite(const char *name, int fd, const void *bytes, size_t count, off64_t offset) {
  int error = is_durable(fd) ? before(1) : 0;
  if (!error && grows(fd, offset + count) && is_mode("full", NULL)) error = ENOSPC;
  if (error) {
    errno = error;
    return -1;
  }
  return ((pwrite_call)dlsym(RTLD_NEXT, name))(fd, bytes, count, offset);
}

ssize_t pwrite(int fd, const void *bytes, size_t count, off_t offset) {
  return faulty_pwrite("pwrite", fd, bytes, count, offset);
}

ssize_t pwrite64(int fd, const void *bytes, size_t count, off64_t offset) {
  return faulty_pwrite("pwrite64", fd, bytes, count, offset);
}

static int faulty_sync(const char *name, int fd, int is_counted) {
  int error = before(is_counted);
  if (error) {
    errno = error;
    return -1;
  }
  return ((sync_call)dlsym(RTLD_NEXT, name))(fd);
}

int fdatasync(int fd) { return faulty_sync("fdatasync", fd, 1); }

int fsync(int fd) { return faulty_sync("fsync", fd, 0); }
