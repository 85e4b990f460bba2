// Makes every creation exclusive. If the name has appeared since the kernel looked for it, a server
// would open that file without checking its rights, while one that has missed the name would make a
// second file. Both would then be written. ESTALE makes the kernel look again, and open what is there.
#include "filter.h"

#include <errno.h>
#include <fcntl.h>

void creates_rewrite(const struct iovec *first) {
  struct request *sent = first->iov_base;
  if (sent->header.opcode != FUSE_CREATE) return;
  require(first->iov_len >= sizeof sent->header + sizeof sent->create, "filter: a split request");
  sent->create.flags |= O_EXCL;
}

bool creates_must_retry(const struct request *request, const struct reply *reply) {
  return request->header.opcode == FUSE_CREATE && reply->header.error == -EEXIST &&
         !(request->create.flags & O_EXCL);
}
