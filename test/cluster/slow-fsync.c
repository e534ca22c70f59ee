// A library to preload: each fsync and fdatasync of a ceph-mon first waits DELAY_MS, as on a slow
// disk. Other programs keep their speed.
#define _GNU_SOURCE
#include <errno.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static int call_late(long call, int fd) {
  if (strcmp(program_invocation_short_name, "ceph-mon") == 0) usleep(DELAY_MS * 1000);
  return syscall(call, fd);
}

int fsync(int fd) { return call_late(SYS_fsync, fd); }
int fdatasync(int fd) { return call_late(SYS_fdatasync, fd); }
