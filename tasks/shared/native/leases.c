// Lets the kernel cache folders, and only folders, for a short time. The mount's own timeouts stay 0.
// A change that would make a cached folder wrong is answered only when every node's lease has
// expired. docs/development/decisions/0036-folder-leases.md has the reasoning.
#include "filter.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "clock.h"

#define LEASE_MS 250
// A name that has been evicted counts as a folder, so this size affects only speed.
#define FILE_SLOTS 4096
// Begins the name of a folder that is made to be moved into place. No other folder gets that name.
#define STAGED ".cluster-os-staged-"

// The role's folder in /run. Without it the mount neither caches nor waits.
static int run_folder = -1;
// Names whose last lookup found a file. The kernel looks a file up again just before it renames it.
static uint64_t files[FILE_SLOTS];

__attribute__((constructor)) static void load(void) {
  const char *folder = getenv("CLUSTER_OS_LEASES");
  if (folder) run_folder = open(folder, O_PATH | O_DIRECTORY | O_CLOEXEC);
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

void leases_note(struct request *request) {
  uint32_t opcode = request->header.opcode;
  if (opcode == FUSE_LOOKUP) {
    uint64_t name = hash_name(request->header.nodeid, request->text);
    if (files[name % FILE_SLOTS] == name) files[name % FILE_SLOTS] = 0;
  } else if (opcode == FUSE_RENAME) {
    const char *old = request->text + sizeof(struct fuse_rename_in);
    uint64_t name = hash_name(request->header.nodeid, old);
    request->is_risky = files[name % FILE_SLOTS] != name && strncmp(old, STAGED, strlen(STAGED));
  } else if (opcode == FUSE_RENAME2) {
    request->is_risky = true;
  } else if (opcode == FUSE_SETATTR) {
    request->is_risky = request->setattr.valid & (FATTR_MODE | FATTR_UID | FATTR_GID);
  }
}

// Counted from the request, because a slow reply may describe the folder as it was at that time.
static uint32_t lease_ns(const struct request *request) {
  if (!may_lease()) return 0;
  int64_t left_ns = request->read_ns + LEASE_MS * NS_PER_MS - now_ns();
  return left_ns > 0 ? (uint32_t)left_ns : 0;
}

bool leases_edit(const struct request *request, struct reply *reply) {
  if (run_folder < 0) return false;
  switch (request->header.opcode) {
    case FUSE_INIT:
      announce();
      return false;
    case FUSE_LOOKUP:
      if (S_ISDIR(reply->entry.attr.mode)) {
        reply->entry.entry_valid_nsec = reply->entry.attr_valid_nsec = lease_ns(request);
      } else if (reply->entry.nodeid != 0) {
        uint64_t name = hash_name(request->header.nodeid, request->text);
        files[name % FILE_SLOTS] = name;
      }
      return false;
    case FUSE_GETATTR:
      if (S_ISDIR(reply->attr.attr.mode)) reply->attr.attr_valid_nsec = lease_ns(request);
      return false;
    case FUSE_SETATTR:
      // The servers check each listing and change of a folder. Only the kernel checks the way to it.
      return request->is_risky && S_ISDIR(reply->attr.attr.mode) &&
             (reply->attr.attr.mode & 0111) != 0111;
    default:
      return request->is_risky;
  }
}
