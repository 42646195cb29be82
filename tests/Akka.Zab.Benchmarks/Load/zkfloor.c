/* zkfloor: one of three servers that do only the I/O that every ensemble needs, as a lower bound for this machine.
 *
 *   zkfloor ID PORT FOLDER     ID is 1, 2 or 3; clients connect to PORT + ID, on loopback; PORT + 100 is for the servers
 *
 * A read is answered at once, with dummy data. Writes and new sessions go to the first server, which sends them to the others.
 * Each server appends them to a file and syncs it. When two have done so they are committed, and the client's server replies.
 * A set fires every watch. There is no tree, session, ACL, election or recovery. */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

enum { CREATE = 1, GET = 4, SET = 5, EXISTS = 3, CHILDREN = 8, PING = 11, MULTI = 14, CLOSE = -11 };
enum { SERVERS = 3, MOST = 1 << 17, DATA = 128, STAT = 68, LOG_SIZE = 64 << 20 };
/* Messages between servers: forwarded entries, proposal, acknowledgement, commit. */
enum { FORWARD, PROPOSE, HOLDS, COMMIT };

typedef struct { char *at; size_t length, room; } bytes_t;
typedef struct { int fd, id, is_peer, is_open, watches, has_output, is_full; bytes_t in, out, later; } connection_t;
/* A bit for each server that holds it. */
typedef struct { bytes_t entries; int holders; } batch_t;

static int self, queue, disk, port;
static off_t disk_at;
static connection_t *clients[MOST], *peers[SERVERS], *waiting[MOST];
static int last_client, waiting_count, watchers;
static uint64_t proposed, committed, held;
static batch_t batches[4096];
static bytes_t pending;

static void fail(const char *what) { perror(what); exit(1); }
static uint32_t get32(const char *from) { uint32_t value; memcpy(&value, from, 4); return ntohl(value); }
static char *more(bytes_t *to, size_t count) {
    if (to->length + count > to->room) to->at = realloc(to->at, to->room = (to->length + count) * 2);
    to->length += count;
    return to->at + to->length - count;
}
static void put32(bytes_t *to, uint32_t value) { value = htonl(value); memcpy(more(to, 4), &value, 4); }
static void put64(bytes_t *to, uint64_t value) { put32(to, value >> 32); put32(to, (uint32_t)value); }
static void put(bytes_t *to, const char *from, size_t count) { if (count) memcpy(more(to, count), from, count); }
static void zeros(bytes_t *to, size_t count) { memset(more(to, count), 0, count); }

static bytes_t *output(connection_t *to) {
    if (!to->has_output) waiting[waiting_count++] = to, to->has_output = 1;
    return &to->out;
}
static void await(connection_t *it, uint32_t events) {
    epoll_ctl(queue, EPOLL_CTL_MOD, it->fd, &(struct epoll_event){.events = events, .data.ptr = it});
}
/* Sends never block: two servers that flood each other would deadlock. */
static void flush(void) {
    for (int i = 0; i < waiting_count; i++) {
        connection_t *to = waiting[i]; size_t sent = 0; ssize_t count = 0;
        while (sent < to->out.length && (count = send(to->fd, to->out.at + sent, to->out.length - sent, MSG_NOSIGNAL | MSG_DONTWAIT)) > 0) sent += count;
        int is_full = count < 0 && errno == EAGAIN;
        if (is_full != to->is_full) await(to, EPOLLIN | (is_full ? EPOLLOUT : 0));
        to->is_full = is_full; to->has_output = 0;
        if (is_full) memmove(to->out.at, to->out.at + sent, to->out.length -= sent); else to->out.length = 0;
    }
    waiting_count = 0;
}
static void tell(int server, int what, uint64_t number, const bytes_t *entries) {
    bytes_t *out = output(peers[server]);
    put32(out, 12 + (entries ? entries->length : 0)); put32(out, what); put64(out, number);
    if (entries) put(out, entries->at, entries->length);
}

static void header(bytes_t *out, uint32_t xid, uint32_t body) { put32(out, 16 + body); put32(out, xid); zeros(out, 12); }
static void answer(connection_t *to, const char *frame, uint32_t length) {
    bytes_t *out = output(to);
    if (!to->is_open) { to->is_open = 1; put32(out, 37); put32(out, 0); put32(out, 30000); put64(out, to->id + 1); put32(out, 16); zeros(out, 17); return; }
    uint32_t xid = get32(frame), operation = get32(frame + 4);
    switch ((int)operation) {
        case GET: header(out, xid, 4 + DATA + STAT); put32(out, DATA); zeros(out, DATA + STAT); break;
        case SET: case EXISTS: header(out, xid, STAT); zeros(out, STAT); break;
        case CREATE: { uint32_t path = 4 + get32(frame + 8); header(out, xid, path); put(out, frame + 8, path); break; }
        case CHILDREN: header(out, xid, 4 + 64 * 7); put32(out, 64); for (int i = 0; i < 64; i++) put32(out, 3), put(out, "k00", 3); break;
        case MULTI: {
            int parts = 0;
            for (uint32_t at = 8; at + 9 < length && !frame[at + 4]; parts++) { at += 9; at += 4 + get32(frame + at); at += 8 + get32(frame + at); }
            header(out, xid, parts * (9 + STAT) + 9);
            for (; parts; parts--) put32(out, SET), zeros(out, 5 + STAT);
            put32(out, -1); put(out, "\1\377\377\377\377", 5); break;
        }
        default: header(out, xid, 0);
    }
}
static void tell_watchers(void) {
    for (int i = 0; watchers && i < last_client; i++) {
        if (!clients[i] || !clients[i]->watches) continue;
        bytes_t *out = output(clients[i]);
        put32(out, 16 + 12 + 2); put32(out, -1); put64(out, -1); put32(out, 0); put32(out, 3); put32(out, 3); put32(out, 2); put(out, "/w", 2);
        clients[i]->watches = 0; watchers--;
    }
}

/* Replies keep the order of requests: a read queues behind earlier writes, for which an empty frame is the placeholder. */
static void keep(connection_t *of, const char *frame, uint32_t length) { put32(&of->later, length); put(&of->later, frame, length); }
static void written(connection_t *by, const char *frame, uint32_t length) {
    size_t at = 4; uint32_t next;
    answer(by, frame, length);
    for (; at < by->later.length && (next = get32(by->later.at + at)); at += 4 + next) answer(by, by->later.at + at + 4, next);
    memmove(by->later.at, by->later.at + at, by->later.length -= at);
}
static void commit(uint64_t up_to) {
    for (; committed < up_to; committed++) {
        batch_t *batch = &batches[(committed + 1) % 4096];
        for (size_t at = 0; at < batch->entries.length;) {
            const char *entry = batch->entries.at + at;
            uint32_t server = get32(entry), id = get32(entry + 4), length = get32(entry + 8);
            if (watchers && length > 8 && get32(entry + 16) == SET) tell_watchers();
            if ((int)server == self && clients[id]) written(clients[id], entry + 12, length);
            at += 12 + length;
        }
    }
}
static void store(const batch_t *batch) {
    if (disk_at + (off_t)batch->entries.length > LOG_SIZE) disk_at = 0;
    if (pwrite(disk, batch->entries.at, batch->entries.length, disk_at) < 0) fail("write");
    disk_at += batch->entries.length;
}
static void holds(int server, uint64_t number) {
    for (uint64_t each = committed + 1; each <= number; each++) batches[each % 4096].holders |= 1 << server;
    uint64_t up_to = committed;
    while (up_to < proposed && __builtin_popcount(batches[(up_to + 1) % 4096].holders) * 2 > SERVERS) up_to++;
    if (up_to == committed) return;
    for (int i = 1; i < SERVERS; i++) tell(i, COMMIT, up_to, 0);
    commit(up_to);
}
static void write_of(int server, int id, const char *frame, uint32_t length) {
    put32(&pending, server); put32(&pending, id); put32(&pending, length); put(&pending, frame, length);
}

static void from_client(connection_t *from, const char *frame, uint32_t length) {
    int operation = from->is_open ? (int)get32(frame + 4) : CREATE;
    if (operation == CREATE || operation == SET || operation == MULTI) { write_of(self, from->id, frame, length); keep(from, 0, 0); return; }
    if (operation == GET && frame[length - 1] && !from->watches) from->watches = 1, watchers++;
    if (from->later.length) keep(from, frame, length); else answer(from, frame, length);
}
static void from_peer(int server, const char *frame, uint32_t length) {
    uint64_t number = (uint64_t)get32(frame + 4) << 32 | get32(frame + 8);
    batch_t *batch = &batches[number % 4096];
    switch (get32(frame)) {
        case FORWARD: put(&pending, frame + 12, length - 12); break;
        case PROPOSE: batch->entries.length = 0; put(&batch->entries, frame + 12, length - 12); store(batch); proposed = number; break;
        case HOLDS: holds(server, number); break;
        case COMMIT: commit(number); break;
    }
}
/* Everything that arrived in one poll forms one batch, with one sync. */
static void end_of_round(void) {
    if (pending.length && self) tell(0, FORWARD, 0, &pending);
    if (pending.length && !self) {
        batch_t *batch = &batches[++proposed % 4096];
        batch->entries.length = batch->holders = 0; put(&batch->entries, pending.at, pending.length);
        for (int i = 1; i < SERVERS; i++) tell(i, PROPOSE, proposed, &pending);
        store(batch);
    }
    pending.length = 0;
    flush();
    if (held == proposed) return;
    if (fdatasync(disk)) fail("fdatasync");
    held = proposed;
    if (self) tell(0, HOLDS, held, 0); else holds(self, held);
    flush();
}

static void receive(connection_t *from) {
    size_t room = from->is_peer ? 1 << 20 : 1 << 16;
    if (from->in.room - from->in.length < room) from->in.at = realloc(from->in.at, from->in.room = from->in.length + room);
    ssize_t count = recv(from->fd, from->in.at + from->in.length, from->in.room - from->in.length, 0);
    if (count <= 0) {
        if (from->is_peer) exit(0);
        watchers -= from->watches; clients[from->id] = 0; close(from->fd); free(from->in.at); free(from->out.at); free(from->later.at); free(from);
        return;
    }
    size_t at = 0; from->in.length += count;
    if (!from->is_peer && !from->is_open && from->in.length == 4 && !memcmp(from->in.at, "srvr", 4)) {
        const char *mode = self ? "Mode: follower\n" : "Mode: leader\n";
        put(output(from), mode, strlen(mode)); flush(); shutdown(from->fd, SHUT_WR); from->in.length = 0; return;
    }
    while (from->in.length - at >= 4) {
        uint32_t length = get32(from->in.at + at);
        if (from->in.length - at - 4 < length) break;
        if (from->is_peer) from_peer(from->id, from->in.at + at + 4, length); else from_client(from, from->in.at + at + 4, length);
        at += 4 + length;
    }
    memmove(from->in.at, from->in.at + at, from->in.length -= at);
    /* Idle clients need no buffer. */
    if (!from->is_peer && !from->in.length) free(from->in.at), from->in = (bytes_t){0};
}
static connection_t *join(int fd, int is_peer) {
    int one = 1; connection_t *it = calloc(1, sizeof *it); it->fd = fd; it->is_peer = is_peer;
    setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &one, sizeof one);
    epoll_ctl(queue, EPOLL_CTL_ADD, fd, &(struct epoll_event){.events = EPOLLIN, .data.ptr = it});
    return it;
}
static int listen_at(int number) {
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(number), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    int fd = socket(AF_INET, SOCK_STREAM, 0), one = 1; setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &one, sizeof one);
    if (bind(fd, (void *)&address, sizeof address) || listen(fd, 4096)) fail("listen");
    return fd;
}
/* The first server accepts the others, each of which sends its id. */
static void meet(void) {
    char id = (char)self;
    if (!self) {
        int fd = listen_at(port + 100);
        for (int i = 1; i < SERVERS; i++) {
            int other = accept(fd, 0, 0);
            if (other < 0 || read(other, &id, 1) != 1) fail("accept");
            peers[(int)id] = join(other, 1); peers[(int)id]->id = id;
        }
        close(fd); return;
    }
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(port + 100), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    for (int tries = 0; connect(fd, (void *)&address, sizeof address); usleep(10000)) if (tries++ > 1000) fail("connect");
    if (write(fd, &id, 1) != 1) fail("connect");
    peers[0] = join(fd, 1);
}
/* The file is preallocated, so that a write changes only data and no metadata. */
static void open_log(const char *folder) {
    static char path[4096], empty[1 << 20];
    snprintf(path, sizeof path, "%s/log", folder); disk = open(path, O_RDWR | O_CREAT | O_TRUNC, 0600);
    for (int written = 0; written < LOG_SIZE; written += sizeof empty) if (write(disk, empty, sizeof empty) < 0) fail("write");
    if (fsync(disk)) fail("fsync");
}

int main(int argc, char **argv) {
    if (argc != 4) { fprintf(stderr, "zkfloor ID PORT FOLDER\n"); return 2; }
    struct rlimit files; getrlimit(RLIMIT_NOFILE, &files); files.rlim_cur = files.rlim_max; setrlimit(RLIMIT_NOFILE, &files);
    self = atoi(argv[1]) - 1; port = atoi(argv[2]); queue = epoll_create1(0);
    open_log(argv[3]); meet();
    int listening = listen_at(port + self + 1);
    epoll_ctl(queue, EPOLL_CTL_ADD, listening, &(struct epoll_event){.events = EPOLLIN});
    for (struct epoll_event events[256];;) {
        int count = epoll_wait(queue, events, 256, -1);
        for (int i = 0; i < count; i++) {
            connection_t *from = events[i].data.ptr;
            if (!from) {
                int fd = accept(listening, 0, 0);
                if (fd < 0 || last_client == MOST) fail("accept");
                clients[last_client] = join(fd, 0); clients[last_client]->id = last_client; last_client++;
                continue;
            }
            if (events[i].events & EPOLLOUT) output(from);
            if (events[i].events & ~EPOLLOUT) receive(from);
        }
        end_of_round();
    }
}
