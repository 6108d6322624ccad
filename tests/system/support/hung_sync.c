// Preloaded by slow_disk_test.py: no sync returns while the file $HANG_FLAG exists.
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

static int sync_when_released(long call, int fd) {
  while (access(getenv("HANG_FLAG"), F_OK) == 0) usleep(10000);
  return (int)syscall(call, fd);
}

int fsync(int fd) { return sync_when_released(SYS_fsync, fd); }

int fdatasync(int fd) { return sync_when_released(SYS_fdatasync, fd); }
