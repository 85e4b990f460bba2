// A library for slurmctld: nothing leaves it that a successor would not know of.
// See docs/development/decisions/0045-acknowledged-jobs.md.
#pragma once
#include <stdbool.h>
#include <sys/types.h>
#include <sys/uio.h>

#define STATE "/var/lib/slurm/slurmctld"
#define HIDDEN __attribute__((visibility("hidden")))
// The function that one of ours replaces.
#define NEXT(name) ({ static typeof(name) *next; next ?: (next = dlsym(RTLD_NEXT, #name)); })

// save.c: returns once slurmctld's files have all that it knew at the call. False if it could not save.
HIDDEN bool save(bool everything);
// Whether saves need not wait for SLURM's own timer.
HIDDEN bool is_fast(void);

// queue.c: sends the reply after the next commit, and returns at once, as the caller may hold locks.
HIDDEN ssize_t send_later(int fd, const struct iovec *parts, int count, bool everything);
// Waits for the next commit. False if there was none in time.
HIDDEN bool await_commit(void);
