// Preloaded by writeback_test.py. It notes the writes, writeback and syncs of topic "t" in the file $TRACE. If the file
// $FAIL_FLAG exists, one wait for writeback fails, and as on Linux, the next sync succeeds.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

static int note(int fd, const char* call, long position) {
  char link[64];
  char path[4096] = "";
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  if (readlink(link, path, sizeof path - 1) < 0 || strstr(path, "/t-0/00000000000000000000.log") == NULL) return 0;
  const int trace = open(getenv("TRACE"), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600);
  dprintf(trace, "%s %ld\n", call, position);
  close(trace);
  return 1;
}

int sync_file_range(int fd, off64_t position, off64_t length, unsigned flags) {
  const int waits = flags != SYNC_FILE_RANGE_WRITE;
  if (note(fd, waits ? "wait" : "start", position) && waits && unlink(getenv("FAIL_FLAG")) == 0) {
    errno = EIO;
    return -1;
  }
  return (int)syscall(SYS_sync_file_range, fd, position, length, flags);
}

ssize_t pwritev(int fd, const struct iovec* parts, int count, off_t position) {
  note(fd, "write", position);
  return syscall(SYS_pwritev, fd, parts, count, position, 0);
}

int fdatasync(int fd) {
  note(fd, "sync", 0);
  return (int)syscall(SYS_fdatasync, fd);
}
