// Keeps an appended line whole. The kernel splits a cached write at the end of the file's last
// page, and another node's line can come between the parts. Direct I/O sends it as one request.
#include "filter.h"

#include <fcntl.h>

// FUSE_DIRECT_IO_ALLOW_MMAP of Linux 6.6, as a bit of `flags2`.
#define ALLOW_MMAP (1u << 4)

static bool allows_mmap;

// An older kernel would refuse to map a file that is also open for reading.
static uint32_t flags_for(uint32_t flags) {
  bool is_direct = flags & O_APPEND && (allows_mmap || (flags & O_ACCMODE) == O_WRONLY);
  return is_direct ? FOPEN_DIRECT_IO : 0;
}

void appends_edit(const struct request *request, struct reply *reply) {
  uint32_t opcode = request->header.opcode;
  if (opcode == FUSE_OPEN) reply->open.open_flags |= flags_for(request->open.flags);
  if (opcode == FUSE_CREATE) reply->create.open.open_flags |= flags_for(request->create.flags);
  if (opcode == FUSE_INIT && request->init.flags2 & ALLOW_MMAP) {
    allows_mmap = reply->header.len == sizeof reply->header + sizeof reply->init;
    reply->init.flags |= FUSE_INIT_EXT;
    reply->init.flags2 = ALLOW_MMAP;
  }
}
