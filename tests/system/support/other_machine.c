// Preloaded by system tests: shows a program another machine, as its variables describe it.
//   OTHER_PROC     a directory whose files cgroup and mountinfo stand for those of /proc/self
//   OTHER_THREADS  the most threads that the process may have
//   OTHER_HOSTS    set: each address of a name is found twice, as with two lines in /etc/hosts
//   OTHER_ADDRESS  an address that localhost also has
// The lookup of a name that contains ".blocked" never returns, and reaches no name server.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <netdb.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define REAL(function) ((__typeof__(&function))dlsym(RTLD_NEXT, #function))

FILE* fopen(const char* path, const char* mode) {
  const char* proc = getenv("OTHER_PROC");
  if (!proc || (strcmp(path, "/proc/self/cgroup") && strcmp(path, "/proc/self/mountinfo")))
    return REAL(fopen)(path, mode);
  char other[4096];
  snprintf(other, sizeof other, "%s%s", proc, strrchr(path, '/'));
  return REAL(fopen)(other, mode);
}

int pthread_create(pthread_t* thread, const pthread_attr_t* attributes, void* (*body)(void*), void* argument) {
  const char* limit = getenv("OTHER_THREADS");
  struct stat tasks;  // the directory has two links, and one for each thread
  if (limit && stat("/proc/self/task", &tasks) == 0 && (long)tasks.st_nlink - 2 >= atol(limit)) return EAGAIN;
  return REAL(pthread_create)(thread, attributes, body, argument);
}

int getaddrinfo(const char* name, const char* service, const struct addrinfo* hints, struct addrinfo** found) {
  while (name && strstr(name, ".blocked")) sleep(1);
  const int problem = REAL(getaddrinfo)(name, service, hints, found);
  const char* other = name && !strcmp(name, "localhost") ? getenv("OTHER_ADDRESS") : NULL;
  if (problem || (!other && !getenv("OTHER_HOSTS"))) return problem;
  struct addrinfo* last = *found;
  while (last->ai_next) last = last->ai_next;
  return REAL(getaddrinfo)(other ? other : name, service, hints, &last->ai_next);
}
