// delayed_writes DEVICE MOUNT-POINT MICROSECONDS
//
// A FUSE file system with one file, which forwards to a block device and completes no write before the delay has
// passed. Unlike dm-delay, it needs no device mapper and does not round up to a timer tick. It prints a line when it is
// mounted, and exits when it is unmounted.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <linux/fuse.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

#ifndef FOPEN_PARALLEL_DIRECT_WRITES  // since Linux 6.2
#define FOPEN_PARALLEL_DIRECT_WRITES (1 << 6)
#endif

enum { queue_depth = 32, page_bytes = 4096, pages_max = 128, data_bytes_max = pages_max * page_bytes };
enum { ns_per_s = 1000000000 };

static int fuse, device;
static long delay_ns;

static void reply(uint64_t unique, int error, void* body, size_t size) {
  struct fuse_out_header header = {.len = (uint32_t)(sizeof header + size), .error = -error, .unique = unique};
  const struct iovec parts[] = {{&header, sizeof header}, {body, size}};
  // ENOENT: the request was interrupted.
  if (writev(fuse, parts, 2) < 0 && errno != ENOENT && errno != ENODEV) perror("Failed to reply to a FUSE request");
}

static void write_delayed(uint64_t unique, const struct fuse_write_in* range, const char* data) {
  struct timespec due;
  clock_gettime(CLOCK_MONOTONIC, &due);
  due.tv_sec += (due.tv_nsec + delay_ns) / ns_per_s;
  due.tv_nsec = (due.tv_nsec + delay_ns) % ns_per_s;
  const ssize_t size = pwrite(device, data, range->size, (off_t)range->offset);
  clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &due, NULL);
  struct fuse_write_out written = {.size = (uint32_t)size};
  reply(unique, size < 0 ? EIO : 0, &written, size < 0 ? 0 : sizeof written);
}

static void handle(const struct fuse_in_header* request, char* data) {
  const void* body = request + 1;
  switch (request->opcode) {
    case FUSE_INIT: {
      struct fuse_init_out limits = {.major = 7,
                                     .minor = 31,
                                     .flags = FUSE_ASYNC_READ | FUSE_BIG_WRITES | FUSE_ASYNC_DIO | FUSE_MAX_PAGES,
                                     .max_background = 4 * queue_depth,
                                     .congestion_threshold = 4 * queue_depth,
                                     .max_write = data_bytes_max,
                                     .max_pages = pages_max};
      reply(request->unique, 0, &limits, sizeof limits);
      break;
    }
    case FUSE_GETATTR:
    case FUSE_SETATTR: {
      const uint64_t size = (uint64_t)lseek(device, 0, SEEK_END);
      struct fuse_attr_out file = {
          .attr_valid = 100000,
          .attr = {.ino = 1, .size = size, .mode = S_IFREG | 0600, .nlink = 1, .blksize = page_bytes}};
      reply(request->unique, 0, &file, sizeof file);
      break;
    }
    case FUSE_OPEN: {
      struct fuse_open_out opened = {.open_flags = FOPEN_DIRECT_IO | FOPEN_PARALLEL_DIRECT_WRITES};
      reply(request->unique, 0, &opened, sizeof opened);
      break;
    }
    case FUSE_READ: {
      const struct fuse_read_in* range = body;
      const ssize_t size = pread(device, data, range->size, (off_t)range->offset);
      reply(request->unique, size < 0 ? EIO : 0, data, size < 0 ? 0 : (size_t)size);
      break;
    }
    case FUSE_WRITE: write_delayed(request->unique, body, data); break;
    case FUSE_STATFS: {
      struct fuse_statfs_out volume = {.st = {.bsize = page_bytes, .namelen = 255}};
      reply(request->unique, 0, &volume, sizeof volume);
      break;
    }
    // A cloud volume has no volatile write cache, so a flush costs nothing.
    case FUSE_FSYNC:
    case FUSE_FLUSH:
    case FUSE_RELEASE:
    case FUSE_DESTROY: reply(request->unique, 0, NULL, 0); break;
    case FUSE_FORGET:
    case FUSE_BATCH_FORGET:
    case FUSE_INTERRUPT: break;
    default: reply(request->unique, ENOSYS, NULL, 0);
  }
}

static void* serve(void* unused) {
  prctl(PR_SET_TIMERSLACK, 1000);  // ns; the default would add 50 us to each write
  char* buffer = aligned_alloc(page_bytes, page_bytes + data_bytes_max);
  if (buffer == NULL) abort();
  // The headers of a write end at a page boundary, because O_DIRECT needs aligned data.
  const size_t header_bytes = sizeof(struct fuse_in_header) + sizeof(struct fuse_write_in);
  char* data = buffer + page_bytes;
  void* request = data - header_bytes;
  for (;;) {
    if (read(fuse, request, header_bytes + data_bytes_max) >= 0) {
      handle(request, data);
    } else if (errno == ENODEV) {
      _exit(0);
    } else if (errno != ENOENT && errno != EINTR) {
      perror("Failed to read a FUSE request");
      _exit(1);
    }
  }
  return unused;
}

int main(int count, char** arguments) {
  if (count != 4) {
    fputs("Usage: delayed_writes DEVICE MOUNT-POINT MICROSECONDS\n", stderr);
    return 2;
  }
  delay_ns = 1000 * atol(arguments[3]);
  device = open(arguments[1], O_RDWR | O_DIRECT);
  fuse = open("/dev/fuse", O_RDWR);
  char options[100];
  snprintf(options, sizeof options, "fd=%d,rootmode=%o,user_id=0,group_id=0", fuse, S_IFREG);
  if (device < 0 || fuse < 0 || mount("jackdaw-bench", arguments[2], "fuse", 0, options) != 0) {
    perror("Failed to mount a FUSE file system");
    return 1;
  }
  puts("mounted");
  fflush(stdout);
  for (int i = 1; i < queue_depth; ++i) {
    pthread_t thread;
    if (pthread_create(&thread, NULL, serve, NULL) != 0) abort();
  }
  serve(NULL);
}
