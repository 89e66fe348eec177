// A library for LD_PRELOAD that delays each fsync. The file that FSYNC_DELAY_FILE names holds the
// delay in microseconds, as one 32-bit integer, and may be overwritten while the program runs.
#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static const volatile int32_t *delay_micros;

__attribute__((constructor)) static void map_delay(void) {
    const char *path = getenv("FSYNC_DELAY_FILE");
    int file = path ? open(path, O_RDONLY) : -1;
    delay_micros = mmap(NULL, sizeof *delay_micros, PROT_READ, MAP_SHARED, file, 0);
    if (delay_micros == MAP_FAILED) {
        perror("FSYNC_DELAY_FILE");
        exit(1);
    }
    close(file);
}

static int delayed(long call, int file) {
    int32_t micros = *delay_micros;
    struct timespec left = {micros / 1000000, micros % 1000000 * 1000};
    while (micros > 0 && nanosleep(&left, &left) != 0 && errno == EINTR) {}
    return syscall(call, file);
}

int fsync(int file) { return delayed(SYS_fsync, file); }

int fdatasync(int file) { return delayed(SYS_fdatasync, file); }
