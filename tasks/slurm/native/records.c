// slurmctld marks a job as known to slurmdbd when it queues the record, and that queue dies with it.
// This clears the mark of each job that it loads, so the record is sent again. SLURM 23.11 has
// none of these functions, and needs none.
#include <dlfcn.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "commit.h"

enum : uint32_t { IN_DATABASE = 1 << 4, FILL = 0x10101010, WORDS = 4096 };

// Of the flags among a job's words. Negative if they were not found.
static int place = -1;

// SLURM's own function for a requeued job clears the mark, and so shows where it is.
static void find_flags(void) {
  static uint32_t job[WORDS] __attribute__((aligned(16)));
  void (*renew)(void *) = dlsym(RTLD_NEXT, "job_record_set_sluid");
  int count = 0, found = -1;
  memset(job, FILL & 0xff, sizeof job);
  if (renew) renew(job);
  for (int i = 0; i < (int)WORDS; i++)
    if (job[i] == (FILL & ~IN_DATABASE)) count++, found = i;
  if (count == 1) place = found;
}

void sluid_init(uint16_t cluster, time_t minimum) {
  NEXT(sluid_init)(cluster, minimum);
  // A reconfiguration keeps the queue.
  if (cluster && !getenv("SLURMCTLD_RECONF")) find_flags();
}

int job_record_unpack(uint32_t **job, int resources, void *buffer, uint16_t version) {
  int error = NEXT(job_record_unpack)(job, resources, buffer, version);
  if (!error && place >= 0) (*job)[place] &= ~IN_DATABASE;
  return error;
}
