/* Random values. Servers compress some of their files, so a constant value would understate their cost. */
#include <stdlib.h>

/* The pool is larger than a compressor's window, and a prime length makes each pass start at other offsets. */
enum { POOL_BYTES = 8388617 };
static char *pool;
static size_t pool_at;

static void fill_pool(int largest) {
    size_t length = (size_t)POOL_BYTES + largest;
    pool = malloc(length);
    unsigned long long state = 1;
    for (size_t i = 0; i < length; i++) pool[i] = (char)((state = state * 6364136223846793005ULL + 1) >> 56);
}

static const char *next_value(int length) { return pool + (pool_at = (pool_at + length) % POOL_BYTES); }
