// Lets the kernel cache folders, and only folders, for a short time. It is preloaded into the
// GlusterFS mount, whose own timeouts stay 0, and edits the replies that go to /dev/fuse.
// A change that would make a cached folder wrong is answered only when every node's lease has
// expired. docs/development/decisions/0036-folder-leases.md has the reasoning.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/fuse.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/uio.h>
#include <unistd.h>

#include "clock.h"

#define LEASE_MS 250
// The kernel starts a lease a little after the reply, and rounds it up to its next tick.
#ifndef WAIT_MS
#define WAIT_MS 300
#endif
// A name that has been evicted counts as a folder, so this size affects only speed.
#define FILE_SLOTS 4096

// A request that GlusterFS has not answered yet.
struct request {
  struct request *next;
  uint64_t unique;
  uint32_t opcode;
  int64_t read_ns;
  // LOOKUP: the hash of the parent and the name.
  uint64_t name;
  // RENAME: it may move a folder. SETATTR: it sets the mode, the owner or the group.
  bool is_risky;
};

union reply_body {
  struct fuse_entry_out entry;
  struct fuse_attr_out attr;
};

struct reply {
  struct fuse_out_header header;
  union reply_body body;
};

// Smaller than PIPE_BUF, so that it passes through the pipe whole.
struct delayed {
  int64_t due_ns;
  struct reply reply;
};

static ssize_t (*next_readv)(int, const struct iovec *, int);
static ssize_t (*next_writev)(int, const struct iovec *, int);
static _Atomic int device = -1;
// The role's folder in /run. Without it the library does nothing.
static int run_folder = -1;
static int delay_pipe[2];

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static struct request *pending;
// Names whose last lookup found a file. The kernel looks a file up again just before it renames it.
static uint64_t files[FILE_SLOTS];

// A mount that went on without waiting would be unsafe. systemd starts it again.
static void require(bool condition, const char *what) {
  if (condition) return;
  perror(what);
  abort();
}

__attribute__((constructor)) static void load(void) {
  next_readv = dlsym(RTLD_NEXT, "readv");
  next_writev = dlsym(RTLD_NEXT, "writev");
  const char *folder = getenv("CLUSTER_OS_LEASES");
  if (folder) run_folder = open(folder, O_PATH | O_DIRECTORY | O_CLOEXEC);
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

// FNV-1a. Never 0, which marks an empty slot.
static uint64_t hash_name(uint64_t parent, const char *name) {
  uint64_t hash = (0xcbf29ce484222325 ^ parent) * 0x100000001b3;
  while (*name) hash = (hash ^ (unsigned char)*name++) * 0x100000001b3;
  return hash | UINT64_C(1) << 63;
}

// The controller renews this permission while the mounts of all nodes wait.
static bool may_lease(void) {
  char text[24] = "";
  int file = openat(run_folder, "lease-until", O_RDONLY | O_CLOEXEC);
  if (file < 0) return false;
  bool is_read = read(file, text, sizeof text - 1) > 0;
  close(file);
  return is_read && now_ns() / NS_PER_S < strtoll(text, NULL, 10);
}

// Shows the controller that requests and replies pass through here.
static void announce(void) {
  int file = openat(run_folder, "waits", O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);
  if (file < 0) return;
  dprintf(file, "%d %d\n", getpid(), WAIT_MS);
  close(file);
}

// All replies wait equally long, so the pipe keeps them in the order in which they are due.
static void *send_delayed(void *unused) {
  for (struct delayed next;;) {
    ssize_t size = TEMP_FAILURE_RETRY(read(delay_pipe[0], &next, sizeof next));
    require(size == (ssize_t)sizeof next, "leases: read");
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
    require(pipe2(delay_pipe, O_CLOEXEC) == 0, "leases: pipe");
    require(pthread_create(&thread, NULL, send_delayed, NULL) == 0, "leases: thread");
    device = fd;
  }
  pthread_mutex_unlock(&mutex);
}

static void note_request(const struct iovec *parts, int count, size_t size) {
  struct {
    struct fuse_in_header header;
    union {
      struct fuse_setattr_in setattr;
      // With room for the longest name that GlusterFS accepts.
      char text[sizeof(struct fuse_rename_in) + 256];
    };
  } in = {0};
  gather(&in, size < sizeof in ? size : sizeof in - 1, parts, count);
  uint32_t opcode = in.header.opcode;
  if (opcode != FUSE_INIT && opcode != FUSE_LOOKUP && opcode != FUSE_GETATTR &&
      opcode != FUSE_SETATTR && opcode != FUSE_RENAME && opcode != FUSE_RENAME2)
    return;
  struct request *request = calloc(1, sizeof *request);
  require(request != NULL, "leases: calloc");
  *request = (struct request){.unique = in.header.unique, .opcode = opcode, .read_ns = now_ns()};
  pthread_mutex_lock(&mutex);
  if (opcode == FUSE_LOOKUP) {
    request->name = hash_name(in.header.nodeid, in.text);
    if (files[request->name % FILE_SLOTS] == request->name) files[request->name % FILE_SLOTS] = 0;
  } else if (opcode == FUSE_RENAME) {
    uint64_t name = hash_name(in.header.nodeid, in.text + sizeof(struct fuse_rename_in));
    request->is_risky = files[name % FILE_SLOTS] != name;
  } else if (opcode == FUSE_RENAME2) {
    request->is_risky = true;
  } else if (opcode == FUSE_SETATTR) {
    request->is_risky = in.setattr.valid & (FATTR_MODE | FATTR_UID | FATTR_GID);
  }
  request->next = pending;
  pending = request;
  pthread_mutex_unlock(&mutex);
}

static bool take_request(uint64_t unique, struct request *into) {
  pthread_mutex_lock(&mutex);
  struct request **link = &pending;
  while (*link && (*link)->unique != unique) link = &(*link)->next;
  struct request *found = *link;
  if (found) *link = found->next;
  pthread_mutex_unlock(&mutex);
  if (!found) return false;
  *into = *found;
  free(found);
  return true;
}

// Counted from the request, because a slow reply may describe the folder as it was at that time.
static uint32_t lease_ns(const struct request *request) {
  if (!may_lease()) return 0;
  int64_t left_ns = request->read_ns + LEASE_MS * NS_PER_MS - now_ns();
  return left_ns > 0 ? (uint32_t)left_ns : 0;
}

// Edits a successful reply, and returns whether it has to wait.
static bool edit_reply(const struct request *request, union reply_body *body) {
  switch (request->opcode) {
    case FUSE_INIT:
      announce();
      return false;
    case FUSE_LOOKUP:
      if (S_ISDIR(body->entry.attr.mode)) {
        body->entry.entry_valid_nsec = body->entry.attr_valid_nsec = lease_ns(request);
      } else if (body->entry.nodeid != 0) {
        pthread_mutex_lock(&mutex);
        files[request->name % FILE_SLOTS] = request->name;
        pthread_mutex_unlock(&mutex);
      }
      return false;
    case FUSE_GETATTR:
      if (S_ISDIR(body->attr.attr.mode)) body->attr.attr_valid_nsec = lease_ns(request);
      return false;
    case FUSE_SETATTR:
      // The servers check each listing and change of a folder. Only the kernel checks the way to it.
      return request->is_risky && S_ISDIR(body->attr.attr.mode) &&
             (body->attr.attr.mode & 0111) != 0111;
    default:
      return request->is_risky;
  }
}

ssize_t readv(int fd, const struct iovec *parts, int count) {
  if (device < 0 && run_folder >= 0) start(fd);
  ssize_t size = next_readv(fd, parts, count);
  if (fd == device && size > 0) note_request(parts, count, (size_t)size);
  return size;
}

ssize_t writev(int fd, const struct iovec *parts, int count) {
  if (fd != device) return next_writev(fd, parts, count);
  struct delayed out = {0};
  struct request request;
  size_t size = gather(&out.reply, sizeof out.reply, parts, count);
  if (!take_request(out.reply.header.unique, &request) || out.reply.header.error != 0 ||
      size != out.reply.header.len)
    return next_writev(fd, parts, count);
  if (!edit_reply(&request, &out.reply.body))
    return next_writev(fd, &(struct iovec){&out.reply, size}, 1);
  out.due_ns = now_ns() + WAIT_MS * NS_PER_MS;
  ssize_t queued = TEMP_FAILURE_RETRY(write(delay_pipe[1], &out, sizeof out));
  require(queued == (ssize_t)sizeof out, "leases: write");
  return (ssize_t)size;
}
