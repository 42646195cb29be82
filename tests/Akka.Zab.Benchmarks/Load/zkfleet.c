/* zkfleet: many sessions on loopback that ping, time out and reconnect, with the timing of ZooKeeper's Java client.
 *
 *   zkfleet PORT[,PORT...] SESSIONS SHARD SESSION_TIMEOUT_MS STEP_SECONDS [CLIENT_PEM]
 *
 * A fleet can consist of several processes, its shards, numbered from 0. Each line of input is a step, which ends when
 * all its sessions are done or after STEP_SECONDS + S, and prints one line of key=value pairs.
 *   join N S   opens the sessions, N at a time; each creates an ephemeral znode in /fleet, and watches three znodes
 *   fan        shard 0 changes a watched znode; every session is notified, and reads it again
 *   watch N    N sessions list and watch /fleet
 *   herd N     a member is added; those N sessions are notified, and list /fleet again
 *   lists N S  N sessions list /fleet repeatedly for S seconds
 *   sync       every session gets a reply that needs a leader
 *   close      closes the sessions
 * A bystander has these steps instead:
 *   prepare    opens the sessions, and creates the fleet's persistent znodes
 *   write      starts 50 writes a second, which do not wait for replies
 *   stop       ends them, and waits for one more write, whose zxid shows any election */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <signal.h>
#include <stdbool.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/param.h>
#include <unistd.h>
#include "tls.h"
#include "values.h"

enum { CREATE = 1, GET = 4, SET = 5, CHILDREN = 8, SYNC = 9, PING = 11, SET_WATCHES = 101, CLOSE = -11 };
enum { EVENT_XID = -1, PING_XID = -2, SET_WATCHES_XID = -8, CHILDREN_CHANGED = 4, EPHEMERAL = 1, SEQUENTIAL = 2 };
enum { CONNECTION_LOSS = -4, NODE_EXISTS = -110, SESSION_EXPIRED = -112, SESSION_MOVED = -118 };
enum { VALUE_BYTES = 128, WATCHES = 3, WRITES_PER_SECOND = 50, MAX_WRITES = 1 << 16 };

typedef struct {
    enum { DOWN, CONNECTING, HANDSHAKE, OPENING, UP, CLOSED } state;
    int fd, server, awaited_xid, setup_xid;
    bool is_set_up, is_done;
    SSL *tls;
    long id, zxid, received;
    char password[16], head[40]; /* Only the head of a frame is kept, so long replies cost no memory. */
    double heard_at, ping_at, retry_at;
} session_t;

static const char *watched[WATCHES] = {"/config-0", "/config-1", "/config-2"}, *certificate;
static int ports[16], servers, count, opened, shard, epoll, last_xid;
static double timeout, step_seconds;
static bool is_member, has_input;
static session_t *sessions;
static long epoch, done, replies, disconnects, expired;

/* The request that the first `sessions` sessions must complete; a session repeats it after a reconnect. */
static struct step { int sessions, type; const char *path; bool watch; double repeat_until; } step;

/* The bystander's writes. `sent_at` is indexed by xid. */
static struct { int due, acknowledged; double next_at, sent_at[MAX_WRITES], ms[MAX_WRITES]; } writes;

static double now(void) { struct timespec t; clock_gettime(CLOCK_MONOTONIC, &t); return t.tv_sec + t.tv_nsec / 1e9; }
static void die(const char *what, int code) { fprintf(stderr, "zkfleet: %s (%d)\n", what, code); exit(1); }

/* Requests are encoded into one buffer, which is flushed before another session uses it. */
static char out[1 << 16];
static int out_length, frame_start;
static void put(const void *bytes, int length) { memcpy(out + out_length, bytes, length); out_length += length; }
static void put_int(int value) { put(&(int){htonl(value)}, 4); }
static void put_long(long value) { put_int(value >> 32); put_int(value); }
static void put_buffer(const char *bytes, int length) { put_int(length); put(bytes, length); }
static void put_string(const char *text) { put_buffer(text, strlen(text)); }
static void begin_frame(int first) { frame_start = out_length; put_int(0); put_int(first); }
static void end_frame(void) { memcpy(out + frame_start, &(int){htonl(out_length - frame_start - 4)}, 4); }
static int get_int(const char *bytes) { int value; memcpy(&value, bytes, 4); return ntohl(value); }
static long get_long(const char *bytes) { long value; memcpy(&value, bytes, 8); return be64toh(value); }

/* Encodes a request and returns its xid. `flag` is the mode of a create, or whether a read sets a watch. */
static int request(int type, const char *path, int flag) {
    begin_frame(type == PING ? PING_XID : ++last_xid);
    put_int(type);
    if (path) put_string(path);
    if (type == CREATE || type == SET) put_buffer(next_value(VALUE_BYTES), VALUE_BYTES);
    if (type == CREATE) { put_int(1); put_int(31); put_string("world"); put_string("anyone"); put_int(flag); }
    if (type == SET) put_int(-1);
    if (type == GET || type == CHILDREN) put(&(char){flag}, 1);
    end_frame();
    return last_xid;
}

static void request_step(session_t *s) { s->awaited_xid = request(step.type, step.path, step.watch); }
static void set_done(session_t *s, bool is_done) { done += is_done - s->is_done; s->is_done = is_done; }

static void disconnect(session_t *s) {
    SSL_free(s->tls);
    ERR_clear_error();
    /* A reset leaves no port in TIME_WAIT for the next fleet. */
    setsockopt(s->fd, SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, sizeof(struct linger));
    close(s->fd);
    disconnects += s->state == UP;
    set_done(s, false);
    s->state = DOWN;
    s->tls = NULL;
    s->received = out_length = 0;
    s->server += 1 + (servers > 2 ? lrand48() % (servers - 1) : 0);
    s->retry_at = now() + drand48();
}

/* A session sends too little within its timeout to fill a socket's buffer, so a short write is a failure. */
static void flush(session_t *s) {
    if (!out_length) return;
    if (s->state < OPENING) die("the session that triggers this step is disconnected", s->state);
    if ((s->tls ? tls_send(s->tls, out, out_length) : send(s->fd, out, out_length, 0)) != out_length) disconnect(s);
    out_length = 0;
}

static void dial(session_t *s) {
    /* Each shard has its own source address, because connect slows down as the ports of one run out. */
    struct sockaddr_in from = {AF_INET, 0, {htonl(INADDR_LOOPBACK + shard)}};
    struct sockaddr_in to = {AF_INET, htons(ports[s->server % servers]), {htonl(INADDR_LOOPBACK)}};
    s->fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
    if (s->fd < 0) die(strerror(errno), errno);
    setsockopt(s->fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    setsockopt(s->fd, IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, &(int){1}, sizeof(int));
    s->state = CONNECTING;
    s->heard_at = now();
    if (bind(s->fd, &from, sizeof from) || (connect(s->fd, &to, sizeof to) && errno != EINPROGRESS)) disconnect(s);
    else epoll_ctl(epoll, EPOLL_CTL_ADD, s->fd, &(struct epoll_event){EPOLLOUT, {s}});
}

static void handshake(session_t *s) {
    if (s->state == CONNECTING) {
        int error = 0;
        getsockopt(s->fd, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){sizeof error});
        if (error) { disconnect(s); return; }
        s->state = HANDSHAKE;
        epoll_ctl(epoll, EPOLL_CTL_MOD, s->fd, &(struct epoll_event){EPOLLIN, {s}});
        if (certificate && !(s->tls = tls_new(s->fd, certificate))) die("bad certificate or TLS_GROUP", errno);
    }
    if (s->tls && tls_result(s->tls, SSL_connect(s->tls)) < 0) {
        if (errno != EAGAIN) disconnect(s);
        return;
    }
    s->state = OPENING;
    begin_frame(0);
    put_long(s->zxid); put_int(timeout * 1000); put_long(s->id); put_buffer(s->password, 16); put("", 1);
    end_frame();
}

static void set_up(session_t *s) {
    char member[64];
    int number = s - sessions;
    sprintf(member, "/fleet/worker-%08x-%d%04d.example.net:8080", number * 2654435761u, shard, number);
    request(CREATE, is_member ? member : "/fleet", is_member ? EPHEMERAL : 0);
    if (!is_member) request(CREATE, "/bystander", 0);
    for (int i = 0; i < WATCHES; i++)
        s->setup_xid = is_member ? request(GET, watched[i], true) : request(CREATE, watched[i], 0);
}

static void restore_watches(session_t *s) {
    begin_frame(SET_WATCHES_XID);
    put_int(SET_WATCHES); put_long(s->zxid); put_int(WATCHES);
    for (int i = 0; i < WATCHES; i++) put_string(watched[i]);
    put_int(0); put_int(0);
    end_frame();
}

static void on_session(session_t *s, const char *frame) {
    if (get_int(frame + 4) <= 0) {
        expired++;
        s->id = s->is_set_up = 0;
        disconnect(s);
        return;
    }
    s->state = UP;
    s->id = get_long(frame + 8);
    memcpy(s->password, frame + 20, 16);
    s->ping_at = now() + drand48() * timeout / 3;
    if (!s->is_set_up) set_up(s);
    else if (is_member) restore_watches(s);
    if (s - sessions < step.sessions) request_step(s);
}

static void on_reply(session_t *s, const char *frame) {
    int xid = get_int(frame), error = get_int(frame + 12);
    if (error == CONNECTION_LOSS || error == SESSION_EXPIRED || error == SESSION_MOVED) { disconnect(s); return; }
    if (error && error != NODE_EXISTS) die("a request has failed", error);
    /* The event of `fan` can reach a shard before the step does. */
    if (xid == EVENT_XID && step.type != CLOSE)
        s->awaited_xid = get_int(frame + 16) == CHILDREN_CHANGED
            ? request(CHILDREN, "/fleet", false) : request(GET, watched[0], true);
    if (xid < 0) return;
    if (get_long(frame + 4) > s->zxid) s->zxid = get_long(frame + 4);
    if (s->zxid >> 32 > epoch) epoch = s->zxid >> 32;
    if (xid == s->setup_xid) s->is_set_up = true;
    if (xid < MAX_WRITES && writes.sent_at[xid]) writes.ms[writes.acknowledged++] = (now() - writes.sent_at[xid]) * 1e3;
    if (xid != s->awaited_xid) return;
    replies++;
    if (step.type == CLOSE) { disconnect(s); s->state = CLOSED; }
    if (now() < step.repeat_until) request_step(s);
    else set_done(s, true);
}

static void receive(session_t *s) {
    static char chunk[1 << 18];
    long length = s->tls ? tls_recv(s->tls, chunk, sizeof chunk) : recv(s->fd, chunk, sizeof chunk, 0);
    if (length == 0 || (length < 0 && errno != EAGAIN)) disconnect(s);
    if (length > 0) s->heard_at = now();
    for (long at = 0; at < length && (s->state == OPENING || s->state == UP);) {
        long taken = 1;
        if (s->received < (long)sizeof s->head) s->head[s->received] = chunk[at];
        else taken = MIN(length - at, 4 + get_int(s->head) - s->received);
        at += taken;
        s->received += taken;
        if (s->received <= 4 || s->received < 4 + get_int(s->head)) continue;
        s->received = 0;
        (s->state == OPENING ? on_session : on_reply)(s, s->head + 4);
    }
    if (length > 0 && s->tls && SSL_has_pending(s->tls)) receive(s);
}

static void run_timers(double time) {
    for (session_t *s = sessions; s < sessions + opened; s++) {
        if (s->state == CLOSED || (s->state == DOWN && time < s->retry_at)) continue;
        if (s->state == DOWN) dial(s);
        else if (time - s->heard_at > timeout / 3 * (s->state == UP ? 2 : 1)) disconnect(s);
        else if (s->state == UP && time > s->ping_at) {
            s->ping_at = time + timeout / 3;
            request(PING, NULL, 0);
            flush(s);
        }
    }
    for (; writes.next_at && writes.next_at <= time; writes.next_at += 1.0 / WRITES_PER_SECOND) {
        session_t *s = &sessions[writes.due++ % count];
        if (last_xid + 1 >= MAX_WRITES) die("the bystander has run for too long", last_xid);
        if (s->state == UP) writes.sent_at[request(SET, "/bystander", 0)] = time;
        flush(s);
    }
}

static void poll_once(void) {
    static double timers_at;
    if (now() > timers_at + 0.01) run_timers(timers_at = now());
    struct epoll_event events[256];
    for (int i = 0, ready = epoll_wait(epoll, events, 256, 10); i < ready; i++) {
        session_t *s = events[i].data.ptr;
        if (!s) { has_input = true; continue; }
        (s->state < OPENING ? handshake : receive)(s);
        flush(s);
    }
}

/* Begins a step whose requests need no event. */
static void send_step(struct step next) {
    step = next;
    for (session_t *s = sessions; s < sessions + step.sessions; s++)
        if (s->state == UP) { request_step(s); flush(s); }
}

static void begin_step(const char *name, int n, double seconds) {
    if (!strcmp(name, "join") || !strcmp(name, "prepare")) {
        is_member = !strcmp(name, "join");
        step = (struct step){count, GET, watched[0]};
    } else if (!strcmp(name, "fan")) {
        step = (struct step){count, GET, watched[0], true};
        if (shard == 0) request(SET, watched[0], 0);
    } else if (!strcmp(name, "herd")) {
        step = (struct step){n, CHILDREN, "/fleet"};
        request(CREATE, "/fleet/extra-", EPHEMERAL | SEQUENTIAL);
    } else if (!strcmp(name, "write")) {
        writes.due = writes.acknowledged = 0;
        writes.next_at = now();
    } else if (!strcmp(name, "stop")) {
        run_timers(now());
        writes.next_at = 0;
        send_step((struct step){count, SET, "/bystander"});
    }
    else if (!strcmp(name, "watch")) send_step((struct step){n, CHILDREN, "/fleet", true});
    else if (!strcmp(name, "lists")) send_step((struct step){n, CHILDREN, "/fleet", false, now() + seconds});
    else if (!strcmp(name, "sync")) send_step((struct step){count, SYNC, "/fleet"});
    else if (!strcmp(name, "close")) send_step((struct step){count, CLOSE});
    else die("unknown step", 0);
    flush(&sessions[0]);
}

static int ascending(const void *a, const void *b) {
    return (*(const double *)a > *(const double *)b) - (*(const double *)a < *(const double *)b);
}

static void run_step(const char *line) {
    char name[16] = "";
    int n = count;
    double seconds = 0, began = now();
    sscanf(line, "%15s %d %lf", name, &n, &seconds);
    begin_step(name, MIN(n, count), seconds);
    while (done < step.sessions && now() < began + seconds + step_seconds) {
        while (opened < count && opened - done < n) dial(&sessions[opened++]);
        poll_once();
    }
    printf("ms=%.2f missing=%ld replies=%ld disconnects=%ld expired=%ld epoch=%ld failed=%d", (now() - began) * 1e3,
        step.sessions - done, replies, disconnects, expired, epoch, writes.due - writes.acknowledged);
    qsort(writes.ms, writes.acknowledged, sizeof(double), ascending);
    if (writes.acknowledged)
        printf(" p50=%.2f max=%.2f", writes.ms[writes.acknowledged / 2], writes.ms[writes.acknowledged - 1]);
    puts("");
    fflush(stdout);
    step = (struct step){0};
    replies = disconnects = expired = 0;
    for (session_t *s = sessions; s < sessions + count; s++) { set_done(s, false); s->awaited_xid = 0; }
}

int main(int argc, char **argv) {
    if (argc < 6 || atoi(argv[2]) < 1) die("see the usage at the top of zkfleet.c", argc);
    for (char *port = strtok(argv[1], ","); port; port = strtok(NULL, ",")) ports[servers++] = atoi(port);
    count = atoi(argv[2]);
    shard = atoi(argv[3]);
    timeout = atof(argv[4]) / 1000;
    step_seconds = atof(argv[5]);
    certificate = argv[6];
    signal(SIGPIPE, SIG_IGN);
    srand48(shard);
    fill_pool(VALUE_BYTES);
    sessions = calloc(count, sizeof *sessions);
    for (int i = 0; i < count; i++) sessions[i].server = shard + i;
    epoll = epoll_create1(0);
    epoll_ctl(epoll, EPOLL_CTL_ADD, STDIN_FILENO, &(struct epoll_event){EPOLLIN, {NULL}});
    for (char line[80]; fgets(line, sizeof line, stdin);) {
        run_step(line);
        for (has_input = false; !has_input;) poll_once();
    }
}
