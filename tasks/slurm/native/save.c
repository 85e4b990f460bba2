// Has slurmctld's own thread save the state. That thread leaves 5 s between saves, and asks difftime
// at the top of its loop whether they have passed.
#include <dlfcn.h>
#include <pthread.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "commit.h"

enum { SAVE_S = 20 };

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t changed = PTHREAD_COND_INITIALIZER;
static enum { IDLE, WANTED, SAVING } phase;
static atomic_bool has_seen_loop;

bool is_fast(void) { return has_seen_loop; }

static bool is_in_loop(void *address) {
  // dladdr searches all of slurmctld's symbols.
  static _Thread_local void *last;
  static _Thread_local bool was_in_loop;
  if (address == last) return was_in_loop;
  Dl_info found;
  last = address;
  return was_in_loop = dladdr(address, &found) && found.dli_sname &&
                       !strcmp(found.dli_sname, "slurmctld_state_save");
}

double difftime(time_t later, time_t earlier) {
  double seconds = NEXT(difftime)(later, earlier);
  char thread[16];
  static _Thread_local enum { UNKNOWN, SAVER, OTHER } who;
  if (who == UNKNOWN && !pthread_getname_np(pthread_self(), thread, sizeof thread))
    who = strcmp(thread, "sstate") ? OTHER : SAVER;
  if (who != SAVER || !is_in_loop(__builtin_return_address(0))) return seconds;
  has_seen_loop = true;
  pthread_mutex_lock(&lock);
  if (phase == WANTED) seconds = 1e9;
  phase = phase == WANTED ? SAVING : IDLE;
  pthread_cond_broadcast(&changed);
  pthread_mutex_unlock(&lock);
  return seconds;
}

static void schedule(const char *function) {
  void (*found)(void) = dlsym(RTLD_DEFAULT, function);
  if (found) found();
}

// Changes whenever the file is replaced. 0 for the moment in which it is missing.
static long stamp(const char *path) {
  struct stat is;
  return stat(path, &is) ? 0 : is.st_mtim.tv_sec * 1'000'000'000 + is.st_mtim.tv_nsec + is.st_ino;
}

static bool is_replaced(const char *path, long before) {
  long now = stamp(path);
  return now && now != before;
}

// The thread makes one pass, which begins after this call.
static bool save_now(void) {
  struct timespec end = {.tv_sec = time(nullptr) + SAVE_S};
  pthread_mutex_lock(&lock);
  phase = WANTED;
  pthread_mutex_unlock(&lock);
  schedule("schedule_job_save");
  pthread_mutex_lock(&lock);
  while (phase != IDLE && !pthread_cond_timedwait(&changed, &lock, &end)) {}
  bool is_done = phase == IDLE;
  pthread_mutex_unlock(&lock);
  return is_done;
}

static bool await_own_save(void) {
  long before;
  while (!(before = stamp(STATE "/job_state"))) {
    schedule("schedule_job_save");
    usleep(20'000);
  }
  schedule("schedule_job_save");
  for (int i = 0; i < 50 * SAVE_S; i++, usleep(20'000))
    if (is_replaced(STATE "/job_state", before)) return true;
  return false;
}

bool save(bool everything) {
  long jobs = stamp(STATE "/job_state"), nodes = stamp(STATE "/node_state");
  if (everything) {
    schedule("schedule_node_save");
    schedule("schedule_resv_save");
    schedule("schedule_trigger_save");
  }
  schedule("schedule_job_save");
  // The first of SLURM's own saves may have begun before this call.
  bool is_saved = is_fast() ? save_now() : await_own_save() && await_own_save();
  return is_saved && is_replaced(STATE "/job_state", jobs) &&
         (!everything || is_replaced(STATE "/node_state", nodes));
}
