// The replies that wait, and the thread that commits the state and then sends them. All that arrive
// during one commit share the next.
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#include "commit.h"

#define SOCKET "/run/cluster-os-leader/slurm/commit"
// `fast` or `slow`, once a reply has been held. The unit and the controller read it.
#define MODE "/run/slurmctld/commits"
// Below MessageTimeout; and above it, when no client waits any more.
enum { LAUNCH_S = 25, DRAIN_S = 5, REPLY_S = 60 };

struct reply {
  struct reply *next;
  int fd;
  // It may leave once this many requests are committed.
  unsigned long number;
  time_t since;
  size_t size;
  char bytes[];
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t changed = PTHREAD_COND_INITIALIZER;
static struct reply *first, **last = &first;
static unsigned long requested, committed;
static bool wants_everything = true;

// The guard of the leader answers when the standbys have these files. A missing one fails it.
static bool replicate(void) {
  struct sockaddr_un address = {AF_UNIX, SOCKET};
  char answer[200] = "the leader's guard does not answer\n";
  static char logged[sizeof answer];
  int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (!connect(fd, (struct sockaddr *)&address, sizeof address)) {
    glob_t found = {};
    glob(STATE "/hash.?", 0, nullptr, &found);
    dprintf(fd, "job_state node_state resv_state trigger_state");
    for (size_t i = 0; i < found.gl_pathc; i++) dprintf(fd, " %s", found.gl_pathv[i] + sizeof STATE);
    dprintf(fd, "\n");
    globfree(&found);
    ssize_t count = read(fd, answer, sizeof answer - 1);
    if (count > 0) answer[count] = 0;
  }
  close(fd);
  bool is_done = !strcmp(answer, "ok\n");
  if (!is_done && strcmp(answer, logged)) dprintf(2, "replies wait for a commit: %s", answer);
  strcpy(logged, answer);
  return is_done;
}

// Sends what is committed, and hangs up on clients that have given up. Call it with the lock.
static void release(void) {
  while (first && (first->number <= committed || time(nullptr) - first->since > REPLY_S)) {
    struct reply *reply = first;
    if (!(first = reply->next)) last = &first;
    if (reply->number <= committed) {
      // So that it fits at once, as one slow client must not hold up the others.
      if (reply->size > 8192)
        setsockopt(reply->fd, SOL_SOCKET, SO_SNDBUF, &(int){2 * reply->size}, sizeof(int));
      send(reply->fd, reply->bytes, reply->size, MSG_DONTWAIT | MSG_NOSIGNAL);
    }
    close(reply->fd);
    free(reply);
  }
}

static void *commit_for_ever(void *) {
  for (;;) {
    pthread_mutex_lock(&lock);
    while (committed == requested) pthread_cond_wait(&changed, &lock);
    unsigned long covered = requested;
    bool everything = wants_everything;
    wants_everything = false;
    pthread_mutex_unlock(&lock);
    bool is_done = save(everything) && replicate();
    pthread_mutex_lock(&lock);
    if (is_done) committed = covered;
    else wants_everything |= everything;
    release();
    pthread_cond_broadcast(&changed);
    pthread_mutex_unlock(&lock);
    if (!is_done) usleep(250'000);
  }
  return nullptr;
}

static void start(void) {
  pthread_t thread;
  sigset_t all, before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  if (pthread_create(&thread, nullptr, commit_for_ever, nullptr)) abort();
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

// Call it with the lock.
static unsigned long request(void) {
  static int noted = -1;
  if (!requested) start();
  if (noted != is_fast()) {
    int fd = open(MODE, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);
    dprintf(fd, (noted = is_fast()) ? "fast\n" : "slow\n");
    close(fd);
  }
  pthread_cond_broadcast(&changed);
  return ++requested;
}

ssize_t send_later(int fd, const struct iovec *parts, int count, bool everything) {
  size_t size = 0;
  for (int i = 0; i < count; i++) size += parts[i].iov_len;
  struct reply *reply = calloc(1, sizeof *reply + size);
  if (!reply || (reply->fd = fcntl(fd, F_DUPFD_CLOEXEC, 0)) < 0) {
    free(reply);
    return -1;
  }
  for (int i = 0; i < count; i++) {
    if (parts[i].iov_len) memcpy(reply->bytes + reply->size, parts[i].iov_base, parts[i].iov_len);
    reply->size += parts[i].iov_len;
  }
  reply->since = time(nullptr);
  pthread_mutex_lock(&lock);
  wants_everything |= everything;
  reply->number = request();
  *last = reply;
  last = &reply->next;
  pthread_mutex_unlock(&lock);
  return size;
}

static bool await(bool is_new, int seconds) {
  struct timespec end = {.tv_sec = time(nullptr) + seconds};
  int cancels;
  pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, &cancels);
  pthread_mutex_lock(&lock);
  unsigned long number = is_new ? request() : requested;
  while (committed < number && !pthread_cond_timedwait(&changed, &lock, &end)) {}
  bool is_done = committed >= number;
  pthread_mutex_unlock(&lock);
  pthread_setcancelstate(cancels, nullptr);
  return is_done;
}

bool await_commit(void) { return await(true, LAUNCH_S); }

// slurmctld calls it when it stops or reconfigures, before it ends the thread that saves.
int switch_g_save(void *argument) {
  await(false, DRAIN_S);
  return NEXT(switch_g_save)(argument);
}
