// Preloaded by compacted_copy_test.py: storing a removal checkpoint takes longer than a follower's fetch backoff.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

int rename(const char* from, const char* to) {
  if (strstr(to, "removal-checkpoint")) sleep(2);
  return ((__typeof__(&rename))dlsym(RTLD_NEXT, "rename"))(from, to);
}
