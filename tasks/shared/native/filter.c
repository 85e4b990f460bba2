// Passes the mount's requests and replies through the rules: filter.h.
#include "filter.h"

#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "clock.h"

// A request that GlusterFS has not answered yet.
struct pending {
  struct pending *next;
  struct request request;
};

// Smaller than PIPE_BUF, so that it passes through the pipe whole.
struct delayed {
  int64_t due_ns;
  struct reply reply;
};

static ssize_t (*next_readv)(int, const struct iovec *, int);
static ssize_t (*next_writev)(int, const struct iovec *, int);
static _Atomic int device = -1;
static int delay_pipe[2];

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static struct pending *pending;

__attribute__((constructor)) static void load(void) {
  next_readv = dlsym(RTLD_NEXT, "readv");
  next_writev = dlsym(RTLD_NEXT, "writev");
}

// Copies the first bytes of a message, and returns their number.
static size_t gather(void *into, size_t size, const struct iovec *parts, int count) {
  size_t done = 0;
  for (int at = 0; at < count && done < size; at++) {
    size_t length = parts[at].iov_len < size - done ? parts[at].iov_len : size - done;
    if (length > 0) memcpy((char *)into + done, parts[at].iov_base, length);
    done += length;
  }
  return done;
}

// All replies wait equally long, so the pipe keeps them in the order in which they are due.
static void *send_delayed(void *unused) {
  for (struct delayed next;;) {
    ssize_t size = TEMP_FAILURE_RETRY(read(delay_pipe[0], &next, sizeof next));
    require(size == (ssize_t)sizeof next, "filter: read");
    struct timespec due = {next.due_ns / NS_PER_S, next.due_ns % NS_PER_S};
    while (clock_nanosleep(CLOCK_BOOTTIME, TIMER_ABSTIME, &due, NULL) == EINTR) continue;
    // It fails only if the kernel no longer expects the reply.
    next_writev(device, &(struct iovec){&next.reply, next.reply.header.len}, 1);
  }
  return unused;
}

static void start(int fd) {
  struct stat about;
  if (fstat(fd, &about) || !S_ISCHR(about.st_mode) || about.st_rdev != makedev(10, 229)) return;
  pthread_mutex_lock(&mutex);
  if (device < 0) {
    pthread_t thread;
    require(pipe2(delay_pipe, O_CLOEXEC) == 0, "filter: pipe");
    require(pthread_create(&thread, NULL, send_delayed, NULL) == 0, "filter: thread");
    device = fd;
  }
  pthread_mutex_unlock(&mutex);
}

static bool concerns_a_rule(uint32_t opcode) {
  switch (opcode) {
    case FUSE_INIT: case FUSE_LOOKUP: case FUSE_GETATTR: case FUSE_SETATTR:
    case FUSE_RENAME: case FUSE_RENAME2: case FUSE_OPEN: case FUSE_CREATE:
    case FUSE_GETLK: case FUSE_SETLK: case FUSE_FLUSH: case FUSE_WRITE: case FUSE_LINK:
    case FUSE_FALLOCATE: case FUSE_READDIRPLUS: case FUSE_COPY_FILE_RANGE:
      return true;
    default:
      return false;
  }
}

// Returns false if the request has been answered here.
static bool admit(const struct iovec *parts, int count, size_t size) {
  struct request request = {.read_ns = now_ns()};
  size_t room = sizeof request.header + sizeof request.text - 1;
  gather(&request, size < room ? size : room, parts, count);
  struct reply own = {.header = {sizeof own.header, 0, request.header.unique}};
  pthread_mutex_lock(&mutex);
  if (!wal_admit(&request)) own.header.error = -EAGAIN;
  bool is_admitted = !attributes_answer(&request, &own) && own.header.error == 0;
  if (is_admitted && concerns_a_rule(request.header.opcode)) {
    leases_note(&request);
    creates_rewrite(parts);
    struct pending *entry = malloc(sizeof *entry);
    require(entry != NULL, "filter: malloc");
    *entry = (struct pending){pending, request};
    pending = entry;
  }
  pthread_mutex_unlock(&mutex);
  if (!is_admitted) next_writev(device, &(struct iovec){&own, own.header.len}, 1);
  return is_admitted;
}

static struct pending *take_pending(uint64_t unique) {
  struct pending **link = &pending;
  while (*link && (*link)->request.header.unique != unique) link = &(*link)->next;
  struct pending *found = *link;
  if (found) *link = found->next;
  return found;
}

ssize_t readv(int fd, const struct iovec *parts, int count) {
  if (device < 0) start(fd);
  ssize_t size;
  do size = next_readv(fd, parts, count);
  while (fd == device && size > 0 && !admit(parts, count, (size_t)size));
  return size;
}

ssize_t writev(int fd, const struct iovec *parts, int count) {
  if (fd != device) return next_writev(fd, parts, count);
  struct delayed out = {0};
  struct reply *reply = &out.reply;
  size_t size = gather(reply, sizeof *reply, parts, count);
  pthread_mutex_lock(&mutex);
  struct pending *entry = take_pending(reply->header.unique);
  if (entry) attributes_note(&entry->request, reply);
  bool is_retried = entry && creates_must_retry(&entry->request, reply);
  if (is_retried) reply->header.error = -ESTALE;
  bool is_edited = entry && reply->header.error == 0 && size == reply->header.len;
  bool must_wait = is_edited && leases_edit(&entry->request, reply);
  if (is_edited) {
    appends_edit(&entry->request, reply);
    wal_edit(&entry->request, reply);
  }
  pthread_mutex_unlock(&mutex);
  free(entry);
  if (!is_edited && !is_retried) return next_writev(fd, parts, count);
  if (!must_wait) return next_writev(fd, &(struct iovec){reply, size}, 1);
  out.due_ns = now_ns() + WAIT_MS * NS_PER_MS;
  ssize_t queued = TEMP_FAILURE_RETRY(write(delay_pipe[1], &out, sizeof out));
  require(queued == (ssize_t)sizeof out, "filter: write");
  return (ssize_t)size;
}
