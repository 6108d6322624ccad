// Preloaded by sick_faults.py. The symbolic link $DISK_FAULT, if it exists, names the current fault: "slow-sync" delays each
// sync by 500 ms, "sync-hang" blocks syncs, and "disk-hang" also blocks writes. Reads continue, as if from the page cache.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/uio.h>
#include <unistd.h>

#define NEXT(name) ((__typeof__(&name))dlsym(RTLD_NEXT, #name))

static int has_fault(const char* name) {
  char fault[16] = "";
  return readlink(getenv("DISK_FAULT"), fault, sizeof fault - 1) > 0 && strcmp(fault, name) == 0;
}

static void before_write(void) {
  while (has_fault("disk-hang")) usleep(20000);
}

static void before_sync(void) {
  if (has_fault("slow-sync")) usleep(500000);
  while (has_fault("sync-hang")) usleep(20000);
  before_write();
}

int fsync(int fd) {
  before_sync();
  return NEXT(fsync)(fd);
}

int fdatasync(int fd) {
  before_sync();
  return NEXT(fdatasync)(fd);
}

int sync_file_range(int fd, off64_t position, off64_t size, unsigned flags) {
  if (flags != SYNC_FILE_RANGE_WRITE) before_sync();  // otherwise it only starts the writeback
  return NEXT(sync_file_range)(fd, position, size, flags);
}

ssize_t pwritev(int fd, const struct iovec* parts, int count, off_t position) {
  before_write();
  return NEXT(pwritev)(fd, parts, count, position);
}

ssize_t pwritev64(int fd, const struct iovec* parts, int count, off64_t position) {
  return pwritev(fd, parts, count, position);
}

int posix_fallocate(int fd, off_t position, off_t size) {
  before_write();
  return NEXT(posix_fallocate)(fd, position, size);
}

int rename(const char* from, const char* to) {
  before_write();
  return NEXT(rename)(from, to);
}
