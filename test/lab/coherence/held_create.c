// Preloaded into a mount. Holds each creation, after the kernel has found no such name, while the
// file /run/hold exists. It announces that with /run/held.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <linux/fuse.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

ssize_t readv(int fd, const struct iovec *parts, int count) {
  ssize_t (*next)(int, const struct iovec *, int) = dlsym(RTLD_NEXT, "readv");
  ssize_t size = next(fd, parts, count);
  const struct fuse_in_header *header = parts[0].iov_base;
  struct stat about;
  if (size <= 0 || fstat(fd, &about) || !S_ISCHR(about.st_mode) || header->opcode != FUSE_CREATE)
    return size;
  close(creat("/run/held", 0600));
  while (access("/run/hold", F_OK) == 0) usleep(10000);
  return size;
}
