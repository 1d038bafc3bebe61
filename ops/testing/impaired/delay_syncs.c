/* Preloaded into a daemon: each sync takes 0.5 s longer while the file $SLOW_DISK exists. */
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

static int delayed(long call, int fd) {
    const char *marker = getenv("SLOW_DISK");
    if (marker != NULL && access(marker, F_OK) == 0) {
        usleep(500000);
    }
    return syscall(call, fd);
}

int fsync(int fd) { return delayed(SYS_fsync, fd); }

int fdatasync(int fd) { return delayed(SYS_fdatasync, fd); }
