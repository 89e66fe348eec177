// slow-device MOUNTPOINT BYTES MICROSECONDS: mounts a file system with the one file `disk`, for a loop
// device. Its bytes are in memory. Each write takes that long, however many are under way, and there
// is no cache to flush. It speaks the kernel's FUSE protocol directly, and needs root.
#include <errno.h>
#include <fcntl.h>
#include <linux/fuse.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

enum { DISK_NODE = FUSE_ROOT_ID + 1, THREADS = 32, WRITE_BYTES_MAX = 1 << 20, CACHE_SECONDS = 86400 };

static int kernel;
static char *content;
static uint64_t content_bytes;
static useconds_t write_micros;

static void require(int holds, const char *what) {
    if (holds) return;
    perror(what);
    exit(1);
}

static void answer(const struct fuse_in_header *request, int error, void *body, size_t bytes) {
    struct fuse_out_header header = {.len = sizeof header + bytes, .error = -error, .unique = request->unique};
    struct iovec parts[] = {{&header, sizeof header}, {body, bytes}};
    // ENOENT means that the kernel has withdrawn the request.
    require(writev(kernel, parts, 2) >= 0 || errno == ENOENT, "answer");
}

#define ANSWER(request, type, ...) answer(request, 0, &(struct type){__VA_ARGS__}, sizeof(struct type))

static struct fuse_attr attributes_of(uint64_t node) {
    if (node == FUSE_ROOT_ID) return (struct fuse_attr){.ino = node, .mode = S_IFDIR | 0700, .nlink = 2};
    return (struct fuse_attr){.ino = node, .mode = S_IFREG | 0600, .nlink = 1, .size = content_bytes};
}

static uint32_t within_disk(uint64_t offset, uint32_t bytes) {
    uint64_t left = offset < content_bytes ? content_bytes - offset : 0;
    return bytes < left ? bytes : left;
}

static void serve(const struct fuse_in_header *request) {
    const void *body = request + 1;
    switch (request->opcode) {
    case FUSE_INIT:
        // Without FUSE_ASYNC_DIO, the kernel would send one write at a time.
        ANSWER(request, fuse_init_out, .major = FUSE_KERNEL_VERSION, .minor = 31,
               .flags = FUSE_ASYNC_READ | FUSE_ASYNC_DIO | FUSE_BIG_WRITES | FUSE_MAX_PAGES,
               .max_background = 4 * THREADS, .congestion_threshold = 4 * THREADS,
               .max_write = WRITE_BYTES_MAX, .max_pages = WRITE_BYTES_MAX / 4096);
        break;
    case FUSE_LOOKUP:
        if (strcmp(body, "disk") != 0) answer(request, ENOENT, NULL, 0);
        else ANSWER(request, fuse_entry_out, .nodeid = DISK_NODE, .attr = attributes_of(DISK_NODE),
                    .entry_valid = CACHE_SECONDS, .attr_valid = CACHE_SECONDS);
        break;
    case FUSE_GETATTR:
    case FUSE_SETATTR:
        ANSWER(request, fuse_attr_out, .attr = attributes_of(request->nodeid), .attr_valid = CACHE_SECONDS);
        break;
    case FUSE_OPEN:
        ANSWER(request, fuse_open_out, .fh = 0);
        break;
    case FUSE_READ: {
        const struct fuse_read_in *range = body;
        answer(request, 0, content + range->offset, within_disk(range->offset, range->size));
        break;
    }
    case FUSE_WRITE: {
        const struct fuse_write_in *range = body;
        uint32_t bytes = within_disk(range->offset, range->size);
        memcpy(content + range->offset, range + 1, bytes);
        usleep(write_micros);
        ANSWER(request, fuse_write_out, .size = bytes);
        break;
    }
    case FUSE_FORGET:
    case FUSE_BATCH_FORGET:
    case FUSE_INTERRUPT:
        break;
    default:
        // For FUSE_FSYNC, the kernel takes this as success, and does not ask again.
        answer(request, ENOSYS, NULL, 0);
    }
}

static void *serve_all(void *unused) {
    size_t capacity = WRITE_BYTES_MAX + FUSE_MIN_READ_BUFFER;
    void *request = malloc(capacity);
    // By default, a sleep may last 50 microseconds longer.
    prctl(PR_SET_TIMERSLACK, 1);
    while (1) {
        if (read(kernel, request, capacity) > 0) serve(request);
        else require(errno == EINTR || errno == ENOENT, "request");
    }
    return unused;
}

int main(int count, char **arguments) {
    if (count != 4) return fputs("usage: slow-device MOUNTPOINT BYTES MICROSECONDS\n", stderr), 2;
    content_bytes = strtoull(arguments[2], NULL, 10);
    write_micros = atoi(arguments[3]);
    content = mmap(NULL, content_bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    require(content != MAP_FAILED, "memory");
    kernel = open("/dev/fuse", O_RDWR);
    require(kernel >= 0, "/dev/fuse");
    char options[64];
    snprintf(options, sizeof options, "fd=%d,rootmode=%o,user_id=0,group_id=0", kernel, S_IFDIR);
    require(mount("slow-device", arguments[1], "fuse", 0, options) == 0, "mount");
    pthread_t thread;
    for (int i = 1; i < THREADS; i++) pthread_create(&thread, NULL, serve_all, NULL);
    serve_all(NULL);
}
