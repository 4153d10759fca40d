// slow-fsync CONTROL COMMAND...
//
// Runs COMMAND under this process id, and holds each fsync and fdatasync of it and its descendants for as long as the
// file CONTROL says. SlowDisk.java writes that file. A seccomp filter intercepts the two calls, so other calls run at
// full speed, and programs that bypass the C library, such as etcd, are slowed too. Needs Linux 5.19.
#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { STALL_CHECK_MS = 5, STACK_BYTES = 256 * 1024 };

struct control {
    _Atomic int64_t delay_ns;   // added to each call
    _Atomic int64_t stall_ns;   // the length of the stall that the next call begins; 0 once it has ended
    _Atomic int64_t is_stalled; // 1 from that call until the end of the stall
};

struct held_call {
    uint64_t id;
    struct timespec until;
};

static struct control *control;
static int listener;
static int command; // a pidfd, which becomes readable when the command has ended

static int64_t monotonic_ns(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * INT64_C(1000000000) + time.tv_nsec;
}

// The kernel rejects the response if the caller was killed meanwhile, which needs no handling.
static void release(uint64_t id) {
    struct seccomp_notif_resp response = {.id = id, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
    ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &response);
}

static void *release_when_due(void *argument) {
    struct held_call *call = argument;
    clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &call->until, NULL);
    release(call->id);
    free(call);
    return NULL;
}

// Each call sleeps on its own thread, so concurrent calls overlap as they do on a cloud volume.
static void hold(uint64_t id, int64_t delay_ns, const pthread_attr_t *detached) {
    int64_t until_ns = monotonic_ns() + delay_ns;
    struct held_call *call = malloc(sizeof *call);
    if (call == NULL) err(1, "malloc");
    *call = (struct held_call){id, {until_ns / 1000000000, until_ns % 1000000000}};
    pthread_t thread;
    if (pthread_create(&thread, detached, release_when_due, call) != 0) errx(1, "cannot start a thread");
}

// Accepts no further call meanwhile, so all of them wait. Clearing stall_ns ends the stall early.
static void stall(void) {
    int64_t began_ns = monotonic_ns();
    struct pollfd ended = {.fd = command, .events = POLLIN};
    control->is_stalled = 1;
    while (monotonic_ns() - began_ns < control->stall_ns && poll(&ended, 1, STALL_CHECK_MS) <= 0) continue;
    control->stall_ns = 0;
    control->is_stalled = 0;
}

static void serve_until_command_ends(void) {
    pthread_attr_t detached;
    pthread_attr_init(&detached);
    pthread_attr_setdetachstate(&detached, PTHREAD_CREATE_DETACHED);
    pthread_attr_setstacksize(&detached, STACK_BYTES);
    prctl(PR_SET_TIMERSLACK, 1); // by default, a sleep may last 50 microseconds longer

    struct pollfd sources[] = {{.fd = command, .events = POLLIN}, {.fd = listener, .events = POLLIN}};
    while (sources[0].revents == 0) {
        struct seccomp_notif call = {0};
        if (poll(sources, 2, -1) <= 0 || !(sources[1].revents & POLLIN)) continue;
        if (ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &call) != 0) continue;
        if (control->stall_ns > 0) stall();
        int64_t delay_ns = control->delay_ns;
        if (delay_ns > 0) hold(call.id, delay_ns, &detached);
        else release(call.id);
    }
}

static int intercept_fsyncs(void) {
    struct sock_filter steps[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fdatasync, 1, 0),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fsync, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
    };
    struct sock_fprog filter = {.len = sizeof steps / sizeof *steps, .filter = steps};
    // Without SPEC_ALLOW, some kernels turn on mitigations that slow the whole program. Without WAIT_KILLABLE_RECV,
    // each signal would restart the call, and its delay.
    unsigned flags =
        SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_SPEC_ALLOW | SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV;
    if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) return -1;
    return syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags, &filter);
}

// Forks twice, because tests take the only child of the jar's process for the server.
static void serve_in_background(void) {
    pid_t child = fork();
    if (child == 0) {
        pid_t grandchild = fork();
        if (grandchild == 0) serve_until_command_ends();
        _exit(grandchild < 0);
    }
    int status;
    if (child < 0 || waitpid(child, &status, 0) < 0 || status != 0) errx(1, "cannot fork");
}

int main(int argc, char **argv) {
    if (argc < 3) errx(2, "usage: slow-fsync CONTROL COMMAND...");
    int file = open(argv[1], O_RDWR | O_CLOEXEC);
    if (file < 0) err(1, "%s", argv[1]);
    control = mmap(NULL, sizeof *control, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (control == MAP_FAILED) err(1, "%s", argv[1]);
    command = syscall(SYS_pidfd_open, getpid(), 0);
    if (command < 0) err(1, "pidfd_open");
    listener = intercept_fsyncs();
    if (listener < 0) err(1, "seccomp");

    serve_in_background();
    execvp(argv[2], argv + 2);
    err(127, "%s", argv[2]);
}
