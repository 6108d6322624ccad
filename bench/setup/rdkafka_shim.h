// rdkafka_performance.c includes private librdkafka headers that Debian doesn't ship. This is all it needs from them.
#pragma once

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#include <librdkafka/rdkafka.h>

#define RD_MIN MIN
#define RD_MAX MAX
#define rd_snprintf snprintf

typedef int64_t rd_ts_t;  // microseconds

static inline rd_ts_t rd_clock(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * INT64_C(1000000) + now.tv_nsec / 1000;
}
