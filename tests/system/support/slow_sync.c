// Preloaded by tiered_backup_test.py: each sync takes 40 ms, so this voter responds after the others.
#include <sys/syscall.h>
#include <unistd.h>

int fsync(int fd) {
  usleep(40000);
  return (int)syscall(SYS_fsync, fd);
}

int fdatasync(int fd) {
  usleep(40000);
  return (int)syscall(SYS_fdatasync, fd);
}
