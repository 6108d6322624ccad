// Preloaded by shard_isolation_test.py: writes to the topic "stalled" block while the file $STALL_FLAG exists.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/uio.h>
#include <unistd.h>

ssize_t pwritev(int fd, const struct iovec* parts, int count, off_t position) {
  char name[64], target[4096] = "";
  snprintf(name, sizeof name, "/proc/self/fd/%d", fd);
  if (readlink(name, target, sizeof target - 1) > 0 && strstr(target, "/stalled-")) {
    while (access(getenv("STALL_FLAG"), F_OK) == 0) usleep(10000);
  }
  return ((__typeof__(&pwritev))dlsym(RTLD_NEXT, "pwritev"))(fd, parts, count, position);
}

ssize_t pwritev64(int fd, const struct iovec* parts, int count, off64_t position) {
  return pwritev(fd, parts, count, position);
}
