// Passes a file quickly from one writing node to the next.
//
// After a write, GlusterFS keeps its internal lock on the file for a second, in case another write
// follows. The servers notify it when another node waits for that lock, but replication ignores the
// notice. Here a notice shortens the delay for a while. A timer that fires early is always safe.
// Both functions are internal to GlusterFS: a version without them never calls these.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdbool.h>
#include <string.h>

#include "clock.h"

// The default of cluster.post-op-delay-secs.
#define USUAL_DELAY_S 1
// Still longer than the gap between the writes of a program that streams a file.
#define SHORT_DELAY_MS 2
#define CONTENDED_FOR_S 30

static _Atomic int64_t contended_until_ns;

// Decodes the notice.
int xdr_gfs4_inodelk_contention_req(void *stream, void *notice) {
  int (*next)(void *, void *) = dlsym(RTLD_NEXT, __func__);
  contended_until_ns = now_ns() + CONTENDED_FOR_S * NS_PER_S;
  return next && next(stream, notice);
}

static bool is_of_replication(void *function) {
  Dl_info about;
  return dladdr(function, &about) && strstr(about.dli_fname, "/cluster/replicate.so");
}

static void *(*next_call_after)(void *, struct timespec, void *, void *);

__attribute__((constructor)) static void load(void) {
  next_call_after = dlsym(RTLD_NEXT, "gf_timer_call_after");
}

void *gf_timer_call_after(void *context, struct timespec delay, void *callback, void *data) {
  if (delay.tv_sec == USUAL_DELAY_S && now_ns() < contended_until_ns && is_of_replication(callback))
    delay = (struct timespec){.tv_nsec = SHORT_DELAY_MS * NS_PER_MS};
  return next_call_after(context, delay, callback, data);
}
