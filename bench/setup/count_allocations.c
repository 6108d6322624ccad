// An LD_PRELOAD library that counts calls to glibc's allocation functions, which operator new also uses. The count is the first
// 8 bytes of the file ALLOCATION_COUNT_FILE. Several processes can share the file.
#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

void* __libc_malloc(size_t size);
void* __libc_calloc(size_t items, size_t size);
void* __libc_realloc(void* memory, size_t size);
void* __libc_memalign(size_t alignment, size_t size);

// Other libraries allocate before the constructor runs.
static uint64_t startup_count;
static uint64_t* count = &startup_count;

__attribute__((constructor)) static void map_count(void) {
  const char* path = getenv("ALLOCATION_COUNT_FILE");
  int file = path ? open(path, O_RDWR) : -1;
  void* mapping = mmap(NULL, sizeof *count, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  if (mapping == MAP_FAILED) {
    perror("Cannot map ALLOCATION_COUNT_FILE");
    _exit(1);
  }
  close(file);
  count = mapping;
}

static void* counted(void* memory) {
  __atomic_fetch_add(count, 1, __ATOMIC_RELAXED);
  return memory;
}

void* malloc(size_t size) { return counted(__libc_malloc(size)); }
void* calloc(size_t items, size_t size) { return counted(__libc_calloc(items, size)); }
void* realloc(void* memory, size_t size) { return counted(__libc_realloc(memory, size)); }
void* aligned_alloc(size_t alignment, size_t size) { return counted(__libc_memalign(alignment, size)); }

int posix_memalign(void** memory, size_t alignment, size_t size) {
  *memory = aligned_alloc(alignment, size);
  return *memory ? 0 : ENOMEM;
}
