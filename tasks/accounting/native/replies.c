// A library for slurmdbd: a reply that follows a change waits until ../commit has succeeded. Until
// then slurmctld keeps its message, and would send it to a successor. sacct's replies wait too, so
// that it shows nothing that can be lost.
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

// The verb `start` fails without it.
#define NOTE "/run/cluster-os-accounting/sees-replies"
enum { ATTEMPTS = 30, PAUSE_FACTOR = 4, MAX_PAUSE_S = 5 };

static _Thread_local bool has_record, has_changed, is_changing;
// Counts of the transactions with records of jobs.
static _Atomic unsigned long begun, ended, committed;
// True where this version of slurmdbd does not tell of its changes.
static bool holds_all;
// The unit's other programs load the library too.
static bool is_slurmdbd;
static int (*plain_commit)(void *, bool);

#define ON_RECORD(name)                                                       \
  int name(void *connection, void *record) {                                  \
    has_record = true;                                                        \
    return ((typeof(name) *)dlsym(RTLD_NEXT, #name))(connection, record);     \
  }

ON_RECORD(jobacct_storage_g_job_start)
ON_RECORD(jobacct_storage_g_job_complete)
ON_RECORD(jobacct_storage_g_step_start)
ON_RECORD(jobacct_storage_g_step_complete)

// It also sends changed accounts to slurmctld, and waits for the answer.
int acct_storage_g_commit(void *connection, bool is_kept) {
  bool counts = is_kept && has_record;
  begun += counts;
  is_changing = true;
  int error = plain_commit(connection, is_kept);
  is_changing = has_record = false;
  has_changed |= counts;
  ended += counts;
  return error;
}

[[gnu::constructor]] static void start(void) {
  plain_commit = dlsym(RTLD_NEXT, "acct_storage_g_commit");
  is_slurmdbd = !strcmp(program_invocation_short_name, "slurmdbd");
  holds_all = !plain_commit || !dlsym(RTLD_NEXT, "jobacct_storage_g_job_start");
}

static double now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec + time.tv_nsec / 1e9;
}

static _Atomic double due;

// Whether the changes up to now are committed.
static bool commit(void) {
  static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
  unsigned long wanted = holds_all ? ULONG_MAX : begun;
  if (committed >= wanted) return true;
  pthread_mutex_lock(&lock);
  bool is_done = committed >= wanted;
  if (!is_done) {
    unsigned long covered = ended;
    double began = now();
    if ((is_done = !system("exec \"$CLUSTER_OS_COMMIT\""))) committed = covered;
    due = now() + PAUSE_FACTOR * (now() - began);
  }
  pthread_mutex_unlock(&lock);
  return is_done;
}

static bool is_client(int fd) {
  int domain = 0;
  getsockopt(fd, SOL_SOCKET, SO_DOMAIN, &domain, &(socklen_t){sizeof domain});
  return domain == AF_INET || domain == AF_INET6;
}

// False if the reply must not be sent.
static bool await_commit(int fd) {
  static _Atomic bool is_noted;
  if (!is_slurmdbd || is_changing || !is_client(fd)) return true;
  if (!is_noted) is_noted = !close(creat(NOTE, 0644));
  // A question is answered also while no standby is there.
  if (!has_changed && !holds_all) return commit(), true;
  // Commits take at most a fifth of the time. slurmctld sends more in each message meanwhile.
  double wait = due - now();
  if (wait > 0) usleep(1e6 * (wait < MAX_PAUSE_S ? wait : MAX_PAUSE_S));
  for (int attempt = 1; !commit(); attempt++, sleep(1))
    if (attempt == ATTEMPTS) return errno = EPIPE, false;
  has_changed = false;
  return true;
}

ssize_t write(int fd, const void *bytes, size_t size) {
  static typeof(write) *plain;
  if (!plain) plain = dlsym(RTLD_NEXT, "write");
  return await_commit(fd) ? plain(fd, bytes, size) : -1;
}

ssize_t send(int fd, const void *bytes, size_t size, int flags) {
  return await_commit(fd) ? sendto(fd, bytes, size, flags, nullptr, 0) : -1;
}
