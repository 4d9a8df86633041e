/* Preloaded into a node: every sync hangs for as long as the file QUORATE_HANG_FILE exists. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdlib.h>
#include <unistd.h>

static int hang_before(const char *name, int fd) {
  const char *file = getenv("QUORATE_HANG_FILE");
  while (file != NULL && access(file, F_OK) == 0) usleep(50000);
  return ((int (*)(int))dlsym(RTLD_NEXT, name))(fd);
}

int fsync(int fd) { return hang_before("fsync", fd); }

int fdatasync(int fd) { return hang_before("fdatasync", fd); }
