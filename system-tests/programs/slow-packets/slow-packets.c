// slow-packets DEVICE
//
// Delays the frames between the hosts of a switch, for kernels without netem. It creates the tap device DEVICE, which
// PacketDelay.java plugs into that switch. Host N has the address 02:00:00:00:00:N, and the other hosts know it by the
// alias 02:00:00:00:01:N. The switch therefore brings their frames here, and they return to it with the real address.
//
// The device takes TCP segments of up to 64 kB without checksums, as a network card does. In frames of 1,500 B, a bulk
// transfer would cost this program the processor time that the hosts need.
//
// Each input line "FROM TO MICROSECONDS" sets the delay in one direction. The program ends with its input.
#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <linux/if.h>
#include <linux/if_ether.h>
#include <linux/if_tun.h>
#include <linux/virtio_net.h>
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

enum { MAX_HOSTS = 9, MAX_HELD_BYTES = 128 << 20, FRAMES_PER_TURN = 64, SECOND_NS = 1000000000 };
enum { ALIAS_BYTE = 4, HOST_BYTE = 5 };

// The device puts a header about segments and checksums before each frame, and gets it back unchanged.
enum { OFFLOAD_BYTES = sizeof(struct virtio_net_hdr), MAX_FRAME_BYTES = OFFLOAD_BYTES + ETH_HLEN + ETH_MAX_MTU };

struct frame {
    struct frame *next;
    int64_t due_ns;
    ssize_t length;
    unsigned char bytes[];
};

// One direction between two hosts. Its frames keep their order, even when the delay shrinks.
struct path {
    int64_t delay_ns;
    struct frame *oldest, *newest;
};

static struct path paths[MAX_HOSTS * MAX_HOSTS];
static ssize_t held_bytes;
static int tap;

static int64_t monotonic_ns(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return (int64_t)time.tv_sec * SECOND_NS + time.tv_nsec;
}

// Returns NULL unless both numbers are those of hosts.
static struct path *path_between(int from, int to) {
    if (from < 1 || from > MAX_HOSTS || to < 1 || to > MAX_HOSTS) return NULL;
    return &paths[(from - 1) * MAX_HOSTS + to - 1];
}

// Drops a frame that is not for an alias, or that finds no room.
static void hold(unsigned char *bytes, ssize_t length) {
    static const unsigned char alias[] = {2, 0, 0, 0, 1};
    struct ethhdr *header = (struct ethhdr *)(bytes + OFFLOAD_BYTES);
    struct path *path = path_between(header->h_source[HOST_BYTE], header->h_dest[HOST_BYTE]);
    if (path == NULL || memcmp(header->h_dest, alias, sizeof alias) != 0 || held_bytes > MAX_HELD_BYTES) return;
    header->h_dest[ALIAS_BYTE] = 0;
    header->h_source[ALIAS_BYTE] = 1; // teaches the switch that the aliases are on this port
    struct frame *frame = malloc(sizeof *frame + length);
    if (frame == NULL) err(1, "malloc");
    *frame = (struct frame){.due_ns = monotonic_ns() + path->delay_ns, .length = length};
    memcpy(frame->bytes, bytes, length);
    if (path->oldest == NULL) path->oldest = frame;
    else path->newest->next = frame;
    path->newest = frame;
    held_bytes += length;
}

static void receive_frames(void) {
    static unsigned char bytes[MAX_FRAME_BYTES];
    for (int i = 0; i < FRAMES_PER_TURN; i++) {
        ssize_t length = read(tap, bytes, sizeof bytes);
        if (length < OFFLOAD_BYTES + ETH_HLEN) return;
        hold(bytes, length);
    }
}

// Returns when the next frame is due, or a second from now.
static int64_t send_due_frames(void) {
    int64_t now_ns = monotonic_ns();
    int64_t next_ns = now_ns + SECOND_NS;
    for (struct path *path = paths; path < paths + MAX_HOSTS * MAX_HOSTS; path++) {
        while (path->oldest != NULL && path->oldest->due_ns <= now_ns) {
            struct frame *frame = path->oldest;
            if (write(tap, frame->bytes, frame->length) < 0) err(1, "cannot send a frame");
            path->oldest = frame->next;
            held_bytes -= frame->length;
            free(frame);
        }
        if (path->oldest != NULL && path->oldest->due_ns < next_ns) next_ns = path->oldest->due_ns;
    }
    return next_ns;
}

static void read_setting(void) {
    char line[64];
    int from, to;
    long micros;
    if (fgets(line, sizeof line, stdin) == NULL) exit(0);
    if (sscanf(line, "%d %d %ld", &from, &to, &micros) != 3 || path_between(from, to) == NULL) {
        errx(2, "invalid setting: %s", line);
    }
    path_between(from, to)->delay_ns = micros * INT64_C(1000);
}

int main(int argc, char **argv) {
    if (argc != 2 || strlen(argv[1]) >= IFNAMSIZ) errx(2, "usage: slow-packets DEVICE");
    struct ifreq device = {.ifr_flags = IFF_TAP | IFF_NO_PI | IFF_VNET_HDR};
    strcpy(device.ifr_name, argv[1]);
    tap = open("/dev/net/tun", O_RDWR | O_NONBLOCK);
    if (tap < 0 || ioctl(tap, TUNSETIFF, &device) != 0) err(1, "cannot create %s", argv[1]);
    if (ioctl(tap, TUNSETOFFLOAD, TUN_F_CSUM | TUN_F_TSO4) != 0) err(1, "cannot set the offloads of %s", argv[1]);
    prctl(PR_SET_TIMERSLACK, 1);     // by default, a sleep may last 50 microseconds longer
    setvbuf(stdin, NULL, _IONBF, 0); // ppoll would not see a line in a buffer
    puts("ready");
    fflush(stdout);

    struct pollfd sources[] = {{.fd = STDIN_FILENO, .events = POLLIN}, {.fd = tap, .events = POLLIN}};
    for (;;) {
        int64_t wait_ns = send_due_frames() - monotonic_ns();
        if (wait_ns < 0) wait_ns = 0;
        struct timespec limit = {wait_ns / SECOND_NS, wait_ns % SECOND_NS};
        if (ppoll(sources, 2, &limit, NULL) <= 0) continue;
        if (sources[0].revents != 0) read_setting();
        if (sources[1].revents & POLLERR) errx(1, "%s is gone", argv[1]);
        if (sources[1].revents != 0) receive_frames();
    }
}
