// Saves the second round trip of a `stat` or `open`. The kernel looks the file up, and then asks for
// the attributes that this reply has just given it. They are given again, if the same thread asks
// at once and as its next request.
#include "filter.h"

#include <sys/stat.h>

#include "clock.h"

// A thread needs far less to wake up. A lookup that no such request follows must not serve later.
#ifndef AT_ONCE_MS
#define AT_ONCE_MS 2
#endif
// Threads or files that share a slot only lose the saving.
#define THREAD_SLOTS 251
#define NODE_SLOTS 4093

static struct lookup {
  uint32_t thread;
  uint64_t node;
  int64_t asked_ns, answered_ns;
  struct fuse_attr attr;
} lookups[THREAD_SLOTS];

// The last reply about each file, and the last that may concern any. It may have told the kernel of a
// newer size, which an older one would cut off.
static int64_t told_ns[NODE_SLOTS], told_of_any_ns;

bool attributes_answer(const struct request *request, struct reply *reply) {
  struct lookup *last = &lookups[request->header.pid % THREAD_SLOTS];
  if (last->thread == 0 || last->thread != request->header.pid) return false;
  last->thread = 0;
  if (request->header.opcode != FUSE_GETATTR || request->header.nodeid != last->node ||
      request->getattr.getattr_flags & FUSE_GETATTR_FH ||
      request->read_ns - last->answered_ns > AT_ONCE_MS * NS_PER_MS ||
      told_ns[last->node % NODE_SLOTS] != last->answered_ns || told_of_any_ns >= last->asked_ns)
    return false;
  reply->header.len += sizeof reply->attr;
  reply->attr = (struct fuse_attr_out){.attr = last->attr};
  return true;
}

void attributes_note(const struct request *request, const struct reply *reply) {
  uint32_t opcode = request->header.opcode;
  if (reply->header.error != 0) return;
  bool is_entry = opcode == FUSE_LOOKUP || opcode == FUSE_CREATE || opcode == FUSE_LINK;
  uint64_t node = is_entry ? reply->entry.nodeid : request->header.nodeid;
  bool is_newest = told_ns[node % NODE_SLOTS] < request->read_ns;
  int64_t now = told_ns[node % NODE_SLOTS] = now_ns();
  if (opcode == FUSE_READDIRPLUS || opcode == FUSE_COPY_FILE_RANGE) told_of_any_ns = now;
  if (opcode == FUSE_LOOKUP && is_newest && node != 0 && !S_ISDIR(reply->entry.attr.mode))
    lookups[request->header.pid % THREAD_SLOTS] =
        (struct lookup){request->header.pid, node, request->read_ns, now, reply->entry.attr};
}
