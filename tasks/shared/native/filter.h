// The library is preloaded into the GlusterFS mount. filter.c sees the kernel's requests and the
// replies that go to /dev/fuse, and each other file has one rule for them. All rules run under one
// mutex.
#define _GNU_SOURCE
#include <linux/fuse.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/uio.h>

// The kernel starts a lease a little after the reply, and rounds it up to its next tick.
#ifndef WAIT_MS
#define WAIT_MS 300
#endif

// The start of a request, with room for the longest name that GlusterFS accepts.
struct request {
  struct fuse_in_header header;
  union {
    struct fuse_init_in init;
    struct fuse_getattr_in getattr;
    struct fuse_setattr_in setattr;
    struct fuse_open_in open;
    struct fuse_create_in create;
    struct fuse_flush_in flush;
    struct fuse_lk_in lk;
    char text[sizeof(struct fuse_create_in) + 256];
  };
  int64_t read_ns;
  // RENAME: it may move a folder. SETATTR: it sets the mode, the owner or the group.
  bool is_risky;
};

struct reply {
  struct fuse_out_header header;
  union {
    struct fuse_init_out init;
    struct fuse_entry_out entry;
    struct fuse_attr_out attr;
    struct fuse_open_out open;
    struct fuse_lk_out lk;
    struct {
      struct fuse_entry_out entry;
      struct fuse_open_out open;
    } create;
  };
};

// A mount that went on without a rule would be unsafe. systemd starts it again.
static inline void require(bool condition, const char *what) {
  if (condition) return;
  perror(what);
  abort();
}

// The mount must not call a function of the same name in place of its own.
#pragma GCC visibility push(hidden)
// Each `edit` gets a successful reply.
void leases_note(struct request *request);
// Returns whether the reply has to wait.
bool leases_edit(const struct request *request, struct reply *reply);
void appends_edit(const struct request *request, struct reply *reply);
// It sees every request. Returns whether it has made the reply.
bool attributes_answer(const struct request *request, struct reply *reply);
// It also gets errors, and the start of long replies.
void attributes_note(const struct request *request, const struct reply *reply);
// Changes the request that GlusterFS gets, in the first part of its buffer.
void creates_rewrite(const struct iovec *first);
// It also gets errors.
bool creates_must_retry(const struct request *request, const struct reply *reply);
// Returns false for a request that is refused as busy.
bool wal_admit(const struct request *request);
void wal_edit(const struct request *request, struct reply *reply);
#pragma GCC visibility pop
