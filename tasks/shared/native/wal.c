// Lets one node at a time open an SQLite database in WAL mode, which relies on shared memory.
//
// Each process holds a read lock on one byte of NAME-shm. The first gets there by a write lock, which
// shows that nobody else has the file. So a read lock is granted only beside another lock of this
// mount. SQLite takes a refusal for "busy", tries again for ten seconds, and then reports an error.
#include "filter.h"

#include <errno.h>
#include <fcntl.h>
#include <search.h>
#include <stdlib.h>
#include <string.h>

// UNIX_SHM_DMS in SQLite's os_unix.c.
#define LOCK_BYTE 128
#define SUFFIX "-shm"

struct holder {
  struct holder *next;
  uint64_t node, owner;
  uint32_t pid;
};

// A tree of the nodes whose last name has the suffix. GlusterFS reuses the numbers of old nodes.
static void *shared_files;
// A lock is listed after the servers have granted it, and only until they are asked to drop it.
static struct holder *holders;

static int compare(const void *one, const void *other) {
  return ((uintptr_t)one > (uintptr_t)other) - ((uintptr_t)one < (uintptr_t)other);
}

static void note_name(uint64_t node, const char *name) {
  const char *end = strrchr(name, '-');
  void *key = (void *)(uintptr_t)node;
  if (end && !strcmp(end, SUFFIX)) require(tsearch(key, &shared_files, compare), "wal: tsearch");
  else tdelete(key, &shared_files, compare);
}

static bool is_the_lock(const struct request *request) {
  const struct fuse_file_lock *lock = &request->lk.lk;
  return lock->start == LOCK_BYTE && lock->end == LOCK_BYTE &&
         tfind((void *)(uintptr_t)request->header.nodeid, &shared_files, compare);
}

// By any process, if `pid` is 0.
static bool is_held(uint64_t node, uint32_t pid) {
  for (struct holder *each = holders; each; each = each->next)
    if (each->node == node && (pid == 0 || each->pid == pid)) return true;
  return false;
}

static void forget(uint64_t node, uint64_t owner) {
  for (struct holder **link = &holders; *link; link = &(*link)->next) {
    struct holder *found = *link;
    if (found->node != node || found->owner != owner) continue;
    *link = found->next;
    free(found);
    return;
  }
}

bool wal_admit(const struct request *request) {
  uint64_t node = request->header.nodeid;
  if (request->header.opcode == FUSE_FLUSH) forget(node, request->flush.lock_owner);
  if (request->header.opcode != FUSE_SETLK) return true;
  const struct fuse_file_lock *lock = &request->lk.lk;
  if (lock->type == F_UNLCK && lock->start <= LOCK_BYTE && lock->end >= LOCK_BYTE)
    forget(node, request->lk.owner);
  return !is_the_lock(request) || lock->type != F_RDLCK || is_held(node, 0);
}

static void edit_grant(const struct request *request, struct reply *reply) {
  uint64_t node = request->header.nodeid;
  // The last holder has left meanwhile. SQLite closes the file, which drops this lock again.
  if (request->lk.lk.type == F_RDLCK && !is_held(node, 0)) {
    reply->header.error = -EAGAIN;
    return;
  }
  forget(node, request->lk.owner);
  struct holder *holder = malloc(sizeof *holder);
  require(holder != NULL, "wal: malloc");
  *holder = (struct holder){holders, node, request->lk.owner, request->lk.lk.pid};
  holders = holder;
}

void wal_edit(const struct request *request, struct reply *reply) {
  uint32_t opcode = request->header.opcode;
  if (opcode == FUSE_LOOKUP) note_name(reply->entry.nodeid, request->text);
  if (opcode == FUSE_CREATE) note_name(reply->entry.nodeid, request->text + sizeof request->create);
  if (opcode == FUSE_SETLK && request->lk.lk.type != F_UNLCK && is_the_lock(request))
    edit_grant(request, reply);
  // SQLite asks first. This also catches a listed holder that lost its lock while it was cut off.
  if (opcode == FUSE_GETLK && is_the_lock(request) && reply->lk.lk.type == F_RDLCK &&
      !is_held(request->header.nodeid, reply->lk.lk.pid))
    reply->lk.lk.type = F_WRLCK;
}
