// Reads the type of the first message on each of slurmctld's connections, and holds back what
// acknowledges a change, or starts or ends a job. The numbers are those of SLURM's msg_type.h.
#include <dlfcn.h>
#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "commit.h"

// A length, a version, flags and the type.
enum { HEAD_BYTES = 10, MAX_FD = 65536 };

static struct connection {
  enum : char { OTHER, INCOMING, OUTGOING } kind;
  unsigned char count, head[HEAD_BYTES];
} connections[MAX_FD];

static struct connection *of(int fd, int kind) {
  return fd >= 0 && fd < MAX_FD && connections[fd].kind == kind ? &connections[fd] : nullptr;
}

static void note(struct connection *c, const void *bytes, ssize_t count) {
  for (ssize_t i = 0; c && i < count && c->count < HEAD_BYTES; i++)
    c->head[c->count++] = ((const unsigned char *)bytes)[i];
}

static int type_of(const struct connection *c) {
  return c->count < HEAD_BYTES ? 0 : c->head[8] << 8 | c->head[9];
}

// The reply to any other request is held, also to one that is not known here.
static bool needs_no_commit(int request) {
  switch (request) {
  case 1002 ... 1003:  // a node's registration; reconfigure, which saves by itself
  case 1008:           // ping
  case 1021:           // licences
  case 2001 ... 2016:  // questions; the gaps change triggers
  case 2018:
  case 2021 ... 2029:
  case 2031 ... 2200:
  case 3016:  // nodes' addresses
  case 4012:  // questions about one job
  case 4014:
  case 4019 ... 4023:
  case 4027:
  case 5021:
  case 5016:  // the end of a step or an epilog: a successor asks the node again
  case 6012:
  case 6500:  // slurmdbd
  case 10001 ... 10005:
    return true;
  }
  return false;
}

static bool starts_or_ends_job(int message) {
  switch (message) {
  case 4002:  // to an srun that has waited
  case 4026:
  case 4005:  // launch
  case 6017:
  case 5031:  // suspend
  case 6009:  // end
  case 6011:
  case 6013:
  case 6016:
  case 7004:
    return true;
  }
  return false;
}

// slurmctld 24.11.5 waits without a limit for a request that has not arrived, and answers nobody
// meanwhile if it stops or reconfigures. This ends the connection of a dead machine after 15 s.
static void keep_alive(int fd) {
  setsockopt(fd, SOL_SOCKET, SO_KEEPALIVE, &(int){1}, sizeof(int));
  setsockopt(fd, IPPROTO_TCP, TCP_KEEPIDLE, &(int){3}, sizeof(int));
  setsockopt(fd, IPPROTO_TCP, TCP_KEEPINTVL, &(int){3}, sizeof(int));
  setsockopt(fd, IPPROTO_TCP, TCP_KEEPCNT, &(int){4}, sizeof(int));
}

static int opened(int fd, int kind) {
  int saved = errno, domain = 0;
  // The unit's other programs and slurmctld's children load the library too.
  if (fd < 0 || strcmp(program_invocation_short_name, "slurmctld")) return fd;
  getsockopt(fd, SOL_SOCKET, SO_DOMAIN, &domain, &(socklen_t){sizeof domain});
  errno = saved;
  if (domain != AF_INET && domain != AF_INET6) return fd;
  if (fd < MAX_FD) {
    connections[fd] = (struct connection){.kind = kind};
    if (kind == INCOMING) keep_alive(fd);
    return fd;
  }
  if (kind == INCOMING) close(fd);
  errno = EMFILE;
  return -1;
}

int accept(int fd, __SOCKADDR_ARG address, socklen_t *size) {
  return opened(NEXT(accept)(fd, address, size), INCOMING);
}

int accept4(int fd, __SOCKADDR_ARG address, socklen_t *size, int flags) {
  return opened(NEXT(accept4)(fd, address, size, flags), INCOMING);
}

int connect(int fd, __CONST_SOCKADDR_ARG address, socklen_t size) {
  return opened(fd, OUTGOING) < 0 ? -1 : NEXT(connect)(fd, address, size);
}

int close(int fd) {
  if (fd >= 0 && fd < MAX_FD) connections[fd].kind = OTHER;
  return NEXT(close)(fd);
}

ssize_t read(int fd, void *bytes, size_t size) {
  ssize_t count = NEXT(read)(fd, bytes, size);
  note(of(fd, INCOMING), bytes, count);
  return count;
}

ssize_t recv(int fd, void *bytes, size_t size, int flags) {
  ssize_t count = NEXT(recv)(fd, bytes, size, flags);
  if (!(flags & MSG_PEEK)) note(of(fd, INCOMING), bytes, count);
  return count;
}

// 0 if the caller may send now. Otherwise what it returns in place of that.
static ssize_t hold(int fd, const struct iovec *parts, int count) {
  struct connection *c = of(fd, INCOMING);
  if (c && !needs_no_commit(type_of(c))) {
    bool is_about_jobs = type_of(c) == 3001 || (type_of(c) > 4000 && type_of(c) < 7000);
    return send_later(fd, parts, count, !is_about_jobs);
  }
  if (!(c = of(fd, OUTGOING)) || c->count == HEAD_BYTES) return 0;
  for (int i = 0; i < count; i++) note(c, parts[i].iov_base, parts[i].iov_len);
  if (!starts_or_ends_job(type_of(c)) || await_commit()) return 0;
  errno = ETIMEDOUT;
  return -1;
}

ssize_t writev(int fd, const struct iovec *parts, int count) {
  return hold(fd, parts, count) ?: NEXT(writev)(fd, parts, count);
}

ssize_t write(int fd, const void *bytes, size_t size) {
  return hold(fd, &(struct iovec){(void *)bytes, size}, 1) ?: NEXT(write)(fd, bytes, size);
}

ssize_t send(int fd, const void *bytes, size_t size, int flags) {
  return hold(fd, &(struct iovec){(void *)bytes, size}, 1) ?: NEXT(send)(fd, bytes, size, flags);
}
