/*
 * Preloaded into NFS-Ganesha by 'ashlar csi-share'. It closes two gaps that have no setting:
 *
 * - NFS defines truncations and changes of attributes as synchronous, and clients never send them
 *   again. Ganesha does not sync them, and no mount option of ext4 does.
 * - Ganesha records each client as a directory, and only logs a failure to create it. On a full
 *   file system, a spare directory takes its place.
 *
 * The working directory is on the shared file system. Its subdirectory "spare" holds the spare
 * directories, unless the file system was full before they could be created.
 */
#define _GNU_SOURCE
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#define NEXT(function) ((__typeof__(&function))dlsym(RTLD_NEXT, #function))

/* Opened at the start, because requests run with the rights of their clients. */
static int home;

__attribute__((constructor)) static void open_home(void) {
    home = open(".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (home < 0) {
        perror("libashlar_share.so cannot open the working directory");
        exit(1);
    }
}

/* Ganesha loads its file system module with a flag that would bypass this library. */
void *dlopen(const char *file, int flags) { return NEXT(dlopen)(file, flags & ~RTLD_DEEPBIND); }

/* Links and special files have no descriptor that can be synced, so their file system is. */
static int synced(int result, int fd) {
    if (result != 0 || fsync(fd) == 0) {
        return result;
    }
    return errno == EBADF || errno == EINVAL ? syncfs(home) : -1;
}

#define NO_FILE (-1)

int ftruncate64(int fd, off64_t size) { return synced(NEXT(ftruncate64)(fd, size), fd); }

int fchmod(int fd, mode_t mode) { return synced(NEXT(fchmod)(fd, mode), fd); }

int fchmodat(int at, const char *name, mode_t mode, int flags) {
    return synced(NEXT(fchmodat)(at, name, mode, flags), NO_FILE);
}

int fchown(int fd, uid_t user, gid_t group) { return synced(NEXT(fchown)(fd, user, group), fd); }

int fchownat(int at, const char *name, uid_t user, gid_t group, int flags) {
    return synced(NEXT(fchownat)(at, name, user, group, flags), *name == '\0' ? at : NO_FILE);
}

int futimens(int fd, const struct timespec times[2]) {
    return synced(NEXT(futimens)(fd, times), fd);
}

int utimensat(int at, const char *name, const struct timespec times[2], int flags) {
    return synced(NEXT(utimensat)(at, name, times, flags), NO_FILE);
}

/* libacl sets access control lists with these two. */
int fsetxattr(int fd, const char *name, const void *value, size_t size, int flags) {
    return synced(NEXT(fsetxattr)(fd, name, value, size, flags), fd);
}

int setxattr(const char *path, const char *name, const void *value, size_t size, int flags) {
    return synced(NEXT(setxattr)(path, name, value, size, flags), NO_FILE);
}

static int opened(int fd, int flags) {
    if (fd >= 0 && (flags & O_TRUNC) != 0 && synced(0, fd) != 0) {
        int cause = errno;
        close(fd);
        errno = cause;
        return -1;
    }
    return fd;
}

int open_by_handle_at(int mount, struct file_handle *handle, int flags) {
    return opened(NEXT(open_by_handle_at)(mount, handle, flags), flags);
}

int openat64(int at, const char *name, int flags, ...) {
    va_list rest;
    va_start(rest, flags);
    mode_t mode = __OPEN_NEEDS_MODE(flags) ? va_arg(rest, mode_t) : 0;
    va_end(rest);
    return opened(NEXT(openat64)(at, name, flags, mode), flags);
}

/* glibc's form of openat64 for calls without a mode. */
int __openat64_2(int at, const char *name, int flags) { return openat64(at, name, flags, 0); }

/* Only the records are created with mkdir. The clients' directories are created with mkdirat. */
int mkdir(const char *path, mode_t mode) {
    int result = NEXT(mkdir)(path, mode);
    if (result == 0 || errno != ENOSPC) {
        return result;
    }
    DIR *names = opendir("spare");
    for (struct dirent *spare; result != 0 && names != NULL && (spare = readdir(names)) != NULL;) {
        result = renameat(dirfd(names), spare->d_name, AT_FDCWD, path);
        if (result != 0 && errno == ENOSPC) { /* the parent needs another block */
            unlinkat(dirfd(names), spare->d_name, AT_REMOVEDIR);
        }
    }
    if (names != NULL) {
        closedir(names);
    }
    errno = ENOSPC;
    return result;
}
