/* slowdisk: gives a process a simulated disk, through LD_PRELOAD. For measurements only: nothing is really synced.
 * A sync of a file below $SLOW_FOLDER sleeps for a latency, plus the time that the file's dirty pages need at a
 * bandwidth which all files of the process share. The file system's own journal is not modelled.
 * The file $SLOW_CONTROL holds a `struct control`, which the benchmark reads and changes while the process runs. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

#define REAL(name) static __typeof__(name) *real; if (!real) real = dlsym(RTLD_NEXT, #name)

enum { DESCRIPTORS = 1 << 16, PAGES = 1 << 16, PAGE_BYTES = 4096, NS_PER_BYTE = 8 /* 125 MB/s */, SECOND = 1000000000 };

static struct control { _Atomic long sync_ms, written_bytes; } *control;

/* A page is dirty if its mark is above the file's number of syncs. */
static struct file { ino_t inode; unsigned *marks, syncs, users; long dirty; } files[DESCRIPTORS];
static struct descriptor { int is_known; struct file *file; } descriptors[DESCRIPTORS];
static int file_count;
static char folder[PATH_MAX];
static long busy_until;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

__attribute__((constructor)) static void start(void) {
    int fd = open(getenv("SLOW_CONTROL"), O_RDWR);
    if (fd < 0 || !realpath(getenv("SLOW_FOLDER"), folder)) { perror("slowdisk"); exit(1); }
    control = mmap(NULL, sizeof *control, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    close(fd);
}

/* All descriptors of a file share its dirty pages, because one may sync what another has written. */
static struct file *file_of(ino_t inode) {
    struct file *file = NULL;
    pthread_mutex_lock(&lock);
    for (int i = 0; i < file_count; i++)
        if (files[i].inode == inode || (!file && !files[i].users)) file = &files[i];
    if (!file) file = &files[file_count++];
    file->inode = inode;
    file->users++;
    pthread_mutex_unlock(&lock);
    return file;
}

static struct file *simulated(int fd) {
    if (!control || fd < 0 || fd >= DESCRIPTORS) return NULL;
    if (!descriptors[fd].is_known) {
        char link[40], path[PATH_MAX] = {0};
        struct stat status;
        sprintf(link, "/proc/self/fd/%d", fd);
        if (readlink(link, path, sizeof path - 1) < 0 || fstat(fd, &status)) return NULL;
        descriptors[fd] = (struct descriptor){1, strncmp(path, folder, strlen(folder)) ? NULL : file_of(status.st_ino)};
    }
    return descriptors[fd].file;
}

/* Marks the pages of a write as dirty. An offset of -1 means the file's position. */
static ssize_t wrote(int fd, off_t offset, ssize_t length) {
    struct file *file = length > 0 ? simulated(fd) : NULL;
    if (!file) return length;
    if (offset < 0) offset = lseek(fd, 0, SEEK_CUR) - length;
    pthread_mutex_lock(&lock);
    if (!file->marks) file->marks = calloc(PAGES, sizeof *file->marks);
    for (long page = offset / PAGE_BYTES; page * PAGE_BYTES < offset + length; page++) {
        if (file->marks[page % PAGES] > file->syncs) continue;
        file->marks[page % PAGES] = file->syncs + 1;
        file->dirty += PAGE_BYTES;
        control->written_bytes += PAGE_BYTES;
    }
    pthread_mutex_unlock(&lock);
    return length;
}

static int sleep_for_sync(struct file *file) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    long now = time.tv_sec * SECOND + time.tv_nsec;
    pthread_mutex_lock(&lock);
    busy_until = (busy_until > now ? busy_until : now) + file->dirty * NS_PER_BYTE;
    long due = busy_until + control->sync_ms * (SECOND / 1000);
    file->dirty = 0;
    file->syncs++;
    pthread_mutex_unlock(&lock);
    prctl(PR_SET_TIMERSLACK, 1UL);
    time = (struct timespec){due / SECOND, due % SECOND};
    while (clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &time, NULL) == EINTR) {}
    return 0;
}

#define SYNC(name) int name(int fd) { REAL(name); return simulated(fd) ? sleep_for_sync(simulated(fd)) : real(fd); }
#define WRITE_AT(name, data_t, count_t) ssize_t name(int fd, const data_t *data, count_t count, off_t offset) \
    { REAL(name); return wrote(fd, offset, real(fd, data, count, offset)); }

SYNC(fsync)
SYNC(fdatasync)
WRITE_AT(pwrite, void, size_t)
WRITE_AT(pwrite64, void, size_t)
WRITE_AT(pwritev, struct iovec, int)
WRITE_AT(pwritev64, struct iovec, int)

ssize_t write(int fd, const void *data, size_t count) { REAL(write); return wrote(fd, -1, real(fd, data, count)); }

int close(int fd) {
    REAL(close);
    if (fd < 0 || fd >= DESCRIPTORS) return real(fd);
    struct file *file = descriptors[fd].file;
    descriptors[fd] = (struct descriptor){0};
    if (file) {
        pthread_mutex_lock(&lock);
        if (--file->users == 0) *file = (struct file){.marks = file->marks, .syncs = file->syncs + 1};
        pthread_mutex_unlock(&lock);
    }
    return real(fd);
}
